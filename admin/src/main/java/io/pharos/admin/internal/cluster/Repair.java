package io.pharos.admin.internal.cluster;

import io.pharos.admin.internal.rpc.Outcome;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A planned change of what groups are owed. Its constructor changes nothing, and throws if the change cannot be made. */
public interface Repair {
    /**
     * What a repair does to the messages of a queue from one offset to before another.
     *
     * @param messages how many of them it concerns
     * @param id of the message, if the repair names single ones
     */
    record Effect(
            String broker,
            String topic,
            int queueId,
            long from,
            long to,
            long messages,
            @Nullable String id) {}

    List<Effect> preview();

    /** Makes the previewed change on each broker. */
    List<Outcome> apply();

    /** The number of messages in the preview. */
    default long messages() {
        return preview().stream().mapToLong(Effect::messages).sum();
    }
}
