package io.pharos.broker.state.access;

/** Distinguishes a group's retry topic from a pop retry topic, which can have the same name. */
@FunctionalInterface
public interface KnownGroups {
    KnownGroups NONE = group -> false;

    boolean contains(String group);
}
