package io.pharos.interop.order;

import java.util.Locale;

/**
 * The producers of one topic.
 *
 * @param instances how many take turns
 * @param gather the topic's {@code order.gather}. With {@code ALWAYS}, each key stays with one instance, as its owner has declared.
 */
record Workload(Kind kind, int instances, Gather gather) {
    enum Kind {
        /** Apache RocketMQ's Java client with its hash selector. */
        REMOTING,
        /** The same through the remoting port of Apache RocketMQ's proxy. */
        PROXY_REMOTING,
        /** gRPC behind one proxy. */
        PROXY_GRPC,
        /** gRPC; the instances alternate between two proxies. */
        TWO_PROXIES_GRPC,
        GRPC,
        HTTP,
        PHAROS_CLIENT,
        /** The instances alternate between the two, in a topic without a type. */
        GRPC_AND_HTTP;

        boolean followsRoutes() {
            return this == REMOTING || usesProxy();
        }

        boolean usesProxy() {
            return this == PROXY_REMOTING || this == PROXY_GRPC || this == TWO_PROXIES_GRPC;
        }

        boolean runsOnApache() {
            return followsRoutes() || this == PHAROS_CLIENT;
        }
    }

    enum Gather {
        AUTO,
        ALWAYS,
        NEVER
    }

    Workload(Kind kind, int instances) {
        this(kind, instances, Gather.AUTO);
    }

    /** No name contains another one, so a search in a command's output finds only this topic. */
    String topic() {
        return ("t" + instances + "-" + kind + "-" + gather)
                .toLowerCase(Locale.ROOT)
                .replace('_', '-');
    }

    /** The table in {@code guarantees.md}. */
    boolean isPromisedOrder(Operator operator) {
        if (operator == Operator.MQADMIN_ON_APACHE) {
            return false;
        }
        if (!kind.followsRoutes()) {
            return true;
        }
        boolean isOneProcess = kind == Kind.PROXY_GRPC || (kind == Kind.REMOTING && instances == 1);
        return operator == Operator.PHAROS_COMMANDS
                && (gather == Gather.ALWAYS || (gather == Gather.AUTO && isOneProcess));
    }
}
