package io.pharos.bench.nameserver;

import io.pharos.bench.load.Frame;
import io.pharos.bench.load.Generator;
import io.pharos.bench.load.Link;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The kinds of traffic that are measured. Each instance is owned by one thread. */
final class Traffics {
    private Traffics() {}

    private static void mustBeSuccess(int code) throws IOException {
        if (code != 0) {
            throw new IOException("answered with code " + code);
        }
    }

    /** Route queries over all topics. Each response must list the topic's brokers and stay identical, byte for byte. */
    static final class Routes implements Generator.Traffic {
        private final ClusterLayout layout;
        private final Frame[] queries;
        private final byte[][] responses;

        Routes(ClusterLayout layout) {
            this.layout = layout;
            queries = new Frame[layout.topics()];
            responses = new byte[queries.length][];
            for (int i = 0; i < queries.length; i++) {
                queries[i] = layout.routeQuery(i);
            }
        }

        @Override
        public Frame next(Link link, int opaque) {
            return queries[opaque % queries.length];
        }

        @Override
        public void check(Link link, int code, int opaque, byte[] bytes, int at, int length) throws IOException {
            mustBeSuccess(code);
            byte[] first = responses[opaque % queries.length];
            if (first != null && first.length == length) {
                if (Arrays.mismatch(first, 0, length, bytes, at, at + length) >= 0) {
                    throw new IOException("the route of a topic changed though nothing was registered");
                }
                return;
            }
            byte[] response = Arrays.copyOfRange(bytes, at, at + length);
            int queues = new String(response, StandardCharsets.UTF_8).split("\"perm\":6", -1).length - 1;
            if (first != null || queues != layout.brokers()) {
                throw new IOException("a route with " + queues + " brokers instead of " + layout.brokers());
            }
            responses[opaque % queries.length] = response;
        }
    }

    /** Heartbeats of the broker that belongs to the connection. */
    static final class Heartbeats implements Generator.Traffic {
        private final List<Frame> frames = new ArrayList<>();

        Heartbeats(ClusterLayout layout) {
            for (int i = 0; i < layout.brokers(); i++) {
                frames.add(layout.heartbeat(i));
            }
        }

        @Override
        public Frame next(Link link, int opaque) {
            return frames.get(link.index());
        }

        @Override
        public void check(Link link, int code, int opaque, byte[] bytes, int at, int length) throws IOException {
            mustBeSuccess(code);
        }
    }

    /** How consecutive registrations of a broker differ. */
    enum Sequence {

        /** Only the timestamp of the mapping version changes, as with an Apache RocketMQ 5.x broker. */
        SAME_TOPICS,
        /** One topic's queues and the data version change. */
        ONE_CHANGED
    }

    /** Registrations of the broker that belongs to the connection. */
    static final class Registrations implements Generator.Traffic {
        private final ClusterLayout layout;
        private final Sequence sequence;
        private final List<PlainBody> bodies;
        private int lastTopic;

        Registrations(ClusterLayout layout, List<PlainBody> bodies, Sequence sequence) {
            this.layout = layout;
            this.bodies = bodies;
            this.sequence = sequence;
        }

        @Override
        public Frame next(Link link, int opaque) {
            PlainBody body = bodies.get(link.index());
            if (sequence == Sequence.ONE_CHANGED) {
                lastTopic = body.change();
            } else {
                body.touch();
            }
            return layout.registration(link.index(), body.bytes());
        }

        /** The topic that the last registration changed. */
        int lastTopic() {
            return lastTopic;
        }

        @Override
        public void check(Link link, int code, int opaque, byte[] bytes, int at, int length) throws IOException {
            mustBeSuccess(code);
        }
    }

    /** Queries one topic and checks each broker's number of read queues in the response. */
    static final class QueuesOf implements Generator.Traffic {
        private final ClusterLayout layout;
        private final List<PlainBody> bodies;
        private final int topic;

        QueuesOf(ClusterLayout layout, List<PlainBody> bodies, int topic) {
            this.layout = layout;
            this.bodies = bodies;
            this.topic = topic;
        }

        @Override
        public Frame next(Link link, int opaque) {
            return layout.routeQuery(topic);
        }

        @Override
        public void check(Link link, int code, int opaque, byte[] bytes, int at, int length) throws IOException {
            mustBeSuccess(code);
            String response = new String(bytes, at, length, StandardCharsets.UTF_8);
            for (int i = 0; i < layout.brokers(); i++) {
                String name = "\"brokerName\":\"" + layout.broker(i) + "\"";
                String wanted = "\"readQueueNums\":" + bodies.get(i).readQueues(topic) + ",";
                boolean found = Arrays.stream(response.split("\\{", -1))
                        .anyMatch(object -> object.contains(name) && object.contains(wanted));
                if (!found) {
                    throw new IOException("the route of " + layout.topic(topic) + " lacks " + name + " " + wanted);
                }
            }
        }
    }
}
