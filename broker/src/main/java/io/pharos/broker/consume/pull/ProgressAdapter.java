package io.pharos.broker.consume.pull;

import io.pharos.broker.state.position.Position;
import io.pharos.broker.state.position.PositionRules;
import io.pharos.broker.state.position.PullPositions;
import io.pharos.broker.state.position.QueueCaller;
import io.pharos.broker.state.position.Redirect;
import io.pharos.protocol.broker.PullMessage;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Decides on pulls with a program's own {@link PullProgress}, which has no history. */
record ProgressAdapter(PullProgress progress, PullReader reader) implements PullPositions {
    @Override
    public @Nullable Redirect decide(PullMessage pull, QueueCaller caller) {
        String group = caller.group();
        String topic = caller.topic();
        int queueId = caller.queueId();
        long offset = pull.queueOffset();
        long connectionId = caller.connection().id();
        if (caller.kind() == QueueCaller.Kind.PUSH) {
            progress.resume(group, topic, queueId, offset);
        }
        if (pull.has(PullMessage.COMMIT)) {
            progress.commit(group, topic, queueId, pull.commitOffset(), connectionId);
        }
        return decide(pull, caller, progress.isStale(group, topic, queueId, offset, connectionId));
    }

    @Override
    public @Nullable Redirect decideAgain(PullMessage pull, QueueCaller caller) {
        return decide(pull, caller, false);
    }

    /** A broadcasting consumer may not follow a redirect that drops its buffer, so it pulls again. */
    @Override
    public @Nullable Redirect decideAfterDeletion(PullMessage pull, QueueCaller caller) {
        if (caller.kind() == QueueCaller.Kind.BROADCAST && caller.client() != QueueCaller.Client.PHAROS) {
            return new Redirect(pull.queueOffset(), Redirect.Reason.MESSAGES_LOST, false);
        }
        return pull.queueOffset() == 0 ? null : new Redirect(0, Redirect.Reason.MESSAGES_LOST, true);
    }

    private @Nullable Redirect decide(PullMessage pull, QueueCaller caller, boolean isStale) {
        String group = caller.group();
        String topic = caller.topic();
        int queueId = caller.queueId();
        long offset = pull.queueOffset();
        OptionalLong reset = progress.findReset(group, topic, queueId);
        Position position = reset.isPresent()
                ? Position.resetTo(reset.getAsLong())
                : Position.at(progress.find(group, topic, queueId).orElse(Position.NO_OFFSET));
        var step = PositionRules.pull(
                position,
                new PositionRules.Claim(caller.kind(), QueueCaller.Client.LIBRARY, offset, Long.MAX_VALUE, isStale),
                reader.maxOffset(pull));
        if (reset.isPresent() && !step.position().isResetPending()) {
            progress.endReset(group, topic, queueId);
        }
        if (caller.kind() != QueueCaller.Kind.PUSH && step.result().isEmpty()) {
            progress.seek(group, topic, queueId, offset);
        }
        return step.result().orElse(null);
    }
}
