package io.pharos.grpc.internal;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Resource;
import io.pharos.broker.group.Groups;
import io.pharos.protocol.route.Names;

/** Checks and converts the API's small values. Namespaces are ignored, as by Apache RocketMQ's proxy. */
final class Resources {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long MAX_SECONDS = Long.MAX_VALUE / 4_000;

    private Resources() {}

    static String topic(Resource resource) {
        String problem = Names.topicProblem(resource.getName());
        if (problem != null) {
            throw new ApiException(Code.ILLEGAL_TOPIC, problem);
        }
        return resource.getName();
    }

    static String group(Resource resource) {
        String problem = Groups.faultOf(resource.getName());
        if (problem != null) {
            throw new ApiException(Code.ILLEGAL_CONSUMER_GROUP, problem);
        }
        return resource.getName();
    }

    static long millis(com.google.protobuf.Duration duration) {
        return millis(duration.getSeconds(), duration.getNanos());
    }

    static long millis(com.google.protobuf.Timestamp time) {
        return millis(time.getSeconds(), time.getNanos());
    }

    private static long millis(long seconds, int nanos) {
        return Math.max(-MAX_SECONDS, Math.min(seconds, MAX_SECONDS)) * 1_000 + nanos / NANOS_PER_MILLI;
    }

    static com.google.protobuf.Duration duration(long millis) {
        return com.google.protobuf.Duration.newBuilder()
                .setSeconds(millis / 1_000)
                .setNanos((int) (millis % 1_000 * NANOS_PER_MILLI))
                .build();
    }

    static com.google.protobuf.Timestamp timestamp(long millis) {
        return com.google.protobuf.Timestamp.newBuilder()
                .setSeconds(Math.floorDiv(millis, 1_000))
                .setNanos((int) (Math.floorMod(millis, 1_000) * NANOS_PER_MILLI))
                .build();
    }
}
