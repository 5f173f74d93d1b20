package io.pharos.broker.pull;

import io.pharos.broker.position.internal.Caller;
import io.pharos.broker.position.internal.Decisions;
import io.pharos.broker.position.internal.Position;
import io.pharos.broker.position.internal.PullPositions;
import io.pharos.broker.position.internal.Redirect;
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
        boolean isPush = caller.kind() == Caller.Kind.PUSH;
        if (isPush) {
            progress.resume(group, topic, queueId, offset);
        }
        if (pull.has(PullMessage.COMMIT)) {
            progress.commit(group, topic, queueId, pull.commitOffset(), connectionId);
        }
        OptionalLong reset = progress.findReset(group, topic, queueId);
        Position position = reset.isPresent()
                ? Position.resetTo(reset.getAsLong())
                : Position.at(progress.find(group, topic, queueId).orElse(Position.NO_OFFSET));
        boolean isStale = progress.isStale(group, topic, queueId, offset, connectionId);
        var step = Decisions.pull(
                position,
                new Decisions.Claim(caller.kind(), offset, Long.MAX_VALUE, false, isStale),
                reader.maxOffset(pull));
        if (reset.isPresent() && !step.position().isResetPending()) {
            progress.endReset(group, topic, queueId);
        }
        if (!isPush && step.result().isEmpty()) {
            progress.seek(group, topic, queueId, offset);
        }
        return step.result().orElse(null);
    }
}
