package io.pharos.broker.state.access;

/** Recognizes a new replica that has not copied its group's users yet. */
@FunctionalInterface
public interface NewReplica {
    NewReplica NEVER = () -> false;

    boolean isEmpty();
}
