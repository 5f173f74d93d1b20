package io.pharos.protocol.internal.access;

import io.pharos.protocol.frame.Quoted;

/**
 * One resource, or all whose names have a prefix: {@code Topic:orders}, {@code Topic:shop-*}, {@code Group:*} or
 * {@code *}.
 *
 * @param name without the star of a prefix
 */
public record AclResource(Type type, String name, boolean prefix) {
    public static final AclResource EVERYTHING = all(Type.ANY);

    private static final int MAX_NAME = 255;

    /** The types of resources. No request needs a right on a namespace. */
    public enum Type {
        CLUSTER,
        NAMESPACE,
        TOPIC,
        GROUP,
        ANY
    }

    public static AclResource of(Type type, String name) {
        return new AclResource(type, name, false);
    }

    public static AclResource all(Type type) {
        return new AclResource(type, "", true);
    }

    /**
     * Reads the form of {@link #toString}.
     *
     * @throws IllegalArgumentException with the remedy
     */
    public static AclResource parse(String written) {
        String text = written.strip();
        if (text.equals("*")) {
            return EVERYTHING;
        }
        int colon = text.indexOf(':');
        String name = text.substring(colon + 1);
        boolean prefix = name.endsWith("*");
        String literal = prefix ? name.substring(0, name.length() - 1) : name;
        if (colon < 0
                || name.isBlank()
                || literal.length() > MAX_NAME
                || literal.chars().anyMatch(c -> c == '*' || c == ',' || Character.isISOControl(c))) {
            throw new IllegalArgumentException("[" + Quoted.bounded(written)
                    + "] is not a resource; write it as Topic:orders, Topic:shop-*, Group:*, Cluster:NAME or *");
        }
        Type[] named = {Type.CLUSTER, Type.NAMESPACE, Type.TOPIC, Type.GROUP};
        return new AclResource(Words.parse(named, "resource type", text.substring(0, colon)), literal, prefix);
    }

    /** Whether every resource that the other stands for is one of these. */
    public boolean contains(AclResource other) {
        return type == Type.ANY
                || (type == other.type
                        && (prefix ? other.name.startsWith(name) : !other.prefix && other.name.equals(name)));
    }

    @Override
    public String toString() {
        return type == Type.ANY ? "*" : Words.of(type) + ":" + name + (prefix ? "*" : "");
    }
}
