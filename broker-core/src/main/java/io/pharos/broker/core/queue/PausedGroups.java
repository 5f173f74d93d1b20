package io.pharos.broker.core.queue;

/** The consumer groups to which every queue seems empty. Thread-safe; never blocks. */
@FunctionalInterface
public interface PausedGroups {
    PausedGroups NONE = group -> false;

    boolean contains(String group);
}
