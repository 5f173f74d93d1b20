package io.pharos.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
        private final boolean steady;

        /**
         * @param steady whether nothing changes meanwhile, so that a response must equal the first one
         */
        Routes(ClusterLayout layout, boolean steady) {
            this.layout = layout;
            this.steady = steady;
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
            if (first != null && (first.length == length || !steady)) {
                if (steady && Arrays.mismatch(first, 0, length, bytes, at, at + length) >= 0) {
                    throw new IOException("the route of a topic changed though nothing was registered");
                }
                return;
            }
            byte[] response = Arrays.copyOfRange(bytes, at, at + length);
            int queues = new String(response, StandardCharsets.UTF_8).split("\"perm\":6", -1).length - 1;
            if (first != null || queues != layout.brokersPerTopic()) {
                throw new IOException("a route with " + queues + " brokers instead of " + layout.brokersPerTopic());
            }
            responses[opaque % queries.length] = response;
        }
    }

    /** Route queries that send the revision of their last response. A server without revisions responds in full. */
    static final class Polls implements Generator.Traffic {
        private static final byte[] REVISION = "\"revision\":\"".getBytes(StandardCharsets.US_ASCII);
        private static final int UNCHANGED = 31_090;
        private static final int MAX_HEADER = 400;

        private final ClusterLayout layout;
        private final Frame[] polls;
        private final boolean[] named;

        Polls(ClusterLayout layout) {
            this.layout = layout;
            polls = new Frame[layout.topics()];
            named = new boolean[polls.length];
            for (int i = 0; i < polls.length; i++) {
                polls[i] = layout.routeQuery(i);
            }
        }

        @Override
        public Frame next(Link link, int opaque) {
            return polls[opaque % polls.length];
        }

        @Override
        public void check(Link link, int code, int opaque, byte[] bytes, int at, int length) throws IOException {
            int which = opaque % polls.length;
            if (code == UNCHANGED && named[which] && length == 0) {
                return;
            }
            mustBeSuccess(code);
            String revision = revision(bytes, at);
            if (revision != null) {
                // Queries that are already in flight still get a full response.
                polls[which] = layout.poll(which, revision);
                named[which] = true;
            }
        }

        private static @Nullable String revision(byte[] bytes, int bodyAt) {
            for (int at = Math.max(0, bodyAt - MAX_HEADER); at + REVISION.length < bodyAt; at++) {
                if (Arrays.equals(bytes, at, at + REVISION.length, REVISION, 0, REVISION.length)) {
                    int end = at + REVISION.length;
                    while (bytes[end] != '"') {
                        end++;
                    }
                    return new String(
                            bytes, at + REVISION.length, end - at - REVISION.length, StandardCharsets.US_ASCII);
                }
            }
            return null;
        }
    }

    /** Every topic once. */
    static final class EveryTopic implements Generator.Traffic {
        private final ClusterLayout layout;
        private int next;

        EveryTopic(ClusterLayout layout) {
            this.layout = layout;
        }

        @Override
        public Frame next(Link link, int opaque) {
            return layout.routeQuery(next++ % layout.topics());
        }

        @Override
        public void check(Link link, int code, int opaque, byte[] bytes, int at, int length) throws IOException {
            mustBeSuccess(code);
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
        /** The same bytes each time. */
        SAME_BYTES,
        /** Only the timestamp of the mapping version changes, as with an Apache RocketMQ 5.x broker. */
        SAME_TOPICS,
        /** One topic's queues and the data version change. */
        ONE_CHANGED,
        /** The same bytes, deflated. */
        DEFLATED
    }

    /** Registrations of the broker that belongs to the connection. */
    static final class Registrations implements Generator.Traffic {
        private final ClusterLayout layout;
        private final Sequence sequence;
        private final List<PlainBody> bodies;
        private final List<Frame> prepared = new ArrayList<>();
        private int lastTopic;

        Registrations(ClusterLayout layout, List<PlainBody> bodies, Sequence sequence) {
            this.layout = layout;
            this.bodies = bodies;
            this.sequence = sequence;
            for (int i = 0; i < layout.brokers(); i++) {
                if (sequence == Sequence.SAME_BYTES) {
                    prepared.add(layout.registration(i, bodies.get(i).bytes(), false));
                } else if (sequence == Sequence.DEFLATED) {
                    prepared.add(layout.registration(i, layout.deflatedBody(i), true));
                }
            }
        }

        @Override
        public Frame next(Link link, int opaque) {
            if (!prepared.isEmpty()) {
                return prepared.get(link.index());
            }
            PlainBody body = bodies.get(link.index());
            if (sequence == Sequence.ONE_CHANGED) {
                lastTopic = body.change();
            } else {
                body.touch();
            }
            return layout.registration(link.index(), body.bytes(), false);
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

    /** A small frame for the echo server. It is one-way, so its echo is not mistaken for a server request. */
    static final class Echoes implements Generator.Traffic {
        private final Frame frame = Frame.oneWay(105, "\"topic\":\"trade-order_created_00000\"", new byte[0]);

        @Override
        public Frame next(Link link, int opaque) {
            return frame;
        }

        @Override
        public void check(Link link, int code, int opaque, byte[] bytes, int at, int length) throws IOException {
            if (code != 105) {
                throw new IOException("the echo differs");
            }
        }
    }
}
