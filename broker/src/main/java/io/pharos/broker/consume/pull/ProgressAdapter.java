package io.pharos.broker.consume.pull;

import io.pharos.broker.state.position.Caller;
import io.pharos.broker.state.position.Decisions;
import io.pharos.broker.state.position.Position;
import io.pharos.broker.state.position.PullPositions;
import io.pharos.broker.state.position.Redirect;
import io.pharos.protocol.broker.PullMessage;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Decides on pulls with a program's own {@link Progress}, which has no history. */
record ProgressAdapter(Progress progress, PullReader reader) implements PullPositions {
    @Override
    public @Nullable Redirect decide(PullMessage pull, Caller caller) {
        String group = caller.group();
        String topic = caller.topic();
        int queueId = caller.queueId();
        long offset = pull.queueOffset();
        long connectionId = caller.connection().id();
        if (caller.kind() == Caller.Kind.PUSH) {
            progress.resume(group, topic, queueId, offset);
        }
        if (pull.has(PullMessage.COMMIT)) {
            progress.commit(group, topic, queueId, pull.commitOffset(), connectionId);
        }
        return decide(pull, caller, progress.isStale(group, topic, queueId, offset, connectionId));
    }

    @Override
    public @Nullable Redirect decideAgain(PullMessage pull, Caller caller) {
        return decide(pull, caller, false);
    }

    /** A broadcasting consumer may not follow a redirect that drops its buffer, so it pulls again. */
    @Override
    public @Nullable Redirect decideAfterDeletion(PullMessage pull, Caller caller) {
        if (caller.kind() == Caller.Kind.BROADCAST && caller.client() != Caller.Client.PHAROS) {
            return new Redirect(pull.queueOffset(), Redirect.Reason.MESSAGES_LOST, false);
        }
        return pull.queueOffset() == 0 ? null : new Redirect(0, Redirect.Reason.MESSAGES_LOST, true);
    }

    private @Nullable Redirect decide(PullMessage pull, Caller caller, boolean isStale) {
        String group = caller.group();
        String topic = caller.topic();
        int queueId = caller.queueId();
        long offset = pull.queueOffset();
        OptionalLong reset = progress.findReset(group, topic, queueId);
        Position position = reset.isPresent()
                ? Position.resetTo(reset.getAsLong())
                : Position.at(progress.find(group, topic, queueId).orElse(Position.NO_OFFSET));
        var step = Decisions.pull(
                position,
                new Decisions.Claim(caller.kind(), Caller.Client.LIBRARY, offset, Long.MAX_VALUE, isStale),
                reader.maxOffset(pull));
        if (reset.isPresent() && !step.position().isResetPending()) {
            progress.endReset(group, topic, queueId);
        }
        if (caller.kind() != Caller.Kind.PUSH && step.result().isEmpty()) {
            progress.seek(group, topic, queueId, offset);
        }
        return step.result().orElse(null);
    }
}
