package io.pharos.protocol.internal.replication;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.util.ArrayList;
import java.util.List;

/**
 * GET_BROKER_EPOCH_CACHE (1007): the epochs in a replica's commit log. Responses: 0, or 1 outside controller mode.
 * Source: Apache RocketMQ's {@code AdminBrokerProcessor} and {@code EpochEntryCache}.
 */
public record GetBrokerEpochs() implements HeaderRequest {
    public static final RequestSpec<GetBrokerEpochs> SPEC =
            HeaderMapper.spec(1007, "GET_BROKER_EPOCH_CACHE", GetBrokerEpochs.class);

    /** Apache RocketMQ's remark outside controller mode, with its trailing space. */
    public static final String NEEDS_CONTROLLER_MODE = "this request only for controllerMode ";

    private record Range(long epoch, long startOffset, long endOffset) {}

    private record Body(String clusterName, String brokerName, long brokerId, List<Range> epochList, long maxOffset) {}

    /**
     * The response's body. The last epoch has no end yet, and shows the largest value.
     *
     * @param brokerId 0 for the master
     * @param epochs oldest first
     */
    public static byte[] answer(String cluster, String brokerName, long brokerId, List<Epoch> epochs, long logEnd) {
        List<Range> ranges = new ArrayList<>();
        for (int i = 0; i < epochs.size(); i++) {
            long end = i + 1 < epochs.size() ? epochs.get(i + 1).start() : Long.MAX_VALUE;
            ranges.add(new Range(epochs.get(i).number(), epochs.get(i).start(), end));
        }
        return JsonMapper.SORTED.encode(new Body(cluster, brokerName, brokerId, ranges, logEnd));
    }
}
