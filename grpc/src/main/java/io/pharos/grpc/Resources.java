package io.pharos.grpc;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Endpoints;
import apache.rocketmq.v2.Resource;
import io.pharos.broker.state.group.Groups;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.route.Names;

/** Checks and converts the API's small values. Namespaces are ignored, as by Apache RocketMQ's proxy. */
final class Resources {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long MAX_SECONDS = Long.MAX_VALUE / 4_000;
    private static final int MAX_NAME_CHARS = 255;
    private static final int MAX_ADDRESSES = 32;

    /** The end of the year 9999. */
    private static final long MAX_TIMESTAMP_MILLIS = 253_402_300_799_999L;

    private Resources() {}

    static String topic(Resource resource) {
        String problem = Names.topicProblem(resource.getName());
        if (problem != null) {
            throw new ApiException(Code.ILLEGAL_TOPIC, problem);
        }
        return resource.getName();
    }

    static String liteTopic(String name) {
        String problem = LiteTopics.nameProblem(name);
        if (problem != null) {
            throw new ApiException(Code.ILLEGAL_LITE_TOPIC, problem);
        }
        return name;
    }

    static String group(Resource resource) {
        String problem = Groups.faultOf(resource.getName());
        if (problem != null) {
            throw new ApiException(Code.ILLEGAL_CONSUMER_GROUP, problem);
        }
        return resource.getName();
    }

    /** A topic for a response that repeats it many times, so its size is limited. */
    static Resource repeatable(Resource topic) {
        if (topic.getResourceNamespace().length() > MAX_NAME_CHARS) {
            throw new ApiException(
                    Code.ILLEGAL_TOPIC, "a namespace must have at most " + MAX_NAME_CHARS + " characters");
        }
        return Resource.newBuilder()
                .setName(topic(topic))
                .setResourceNamespace(topic.getResourceNamespace())
                .build();
    }

    /** An access point for a response that repeats it many times, so its size is limited. */
    static Endpoints repeatable(Endpoints accessPoint) {
        if (accessPoint.getAddressesCount() > MAX_ADDRESSES
                || accessPoint.getAddressesList().stream()
                        .anyMatch(address -> address.getHost().length() > MAX_NAME_CHARS)) {
            throw new ApiException(
                    Code.ILLEGAL_ACCESS_POINT,
                    "the endpoints must be at most " + MAX_ADDRESSES + " addresses, with host names of at most "
                            + MAX_NAME_CHARS + " characters");
        }
        Endpoints.Builder copy = Endpoints.newBuilder().setSchemeValue(accessPoint.getSchemeValue());
        accessPoint
                .getAddressesList()
                .forEach(address ->
                        copy.addAddressesBuilder().setHost(address.getHost()).setPort(address.getPort()));
        return copy.build();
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

    /** A producer can store any time, but an SDK fails a whole response for one outside the range of protobuf. */
    static com.google.protobuf.Timestamp timestamp(long anyMillis) {
        long millis = Math.max(0, Math.min(anyMillis, MAX_TIMESTAMP_MILLIS));
        return com.google.protobuf.Timestamp.newBuilder()
                .setSeconds(Math.floorDiv(millis, 1_000))
                .setNanos((int) (Math.floorMod(millis, 1_000) * NANOS_PER_MILLI))
                .build();
    }
}
