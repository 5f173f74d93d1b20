package io.pharos.store;

/** Selects messages by the tags code in their consume queue entry. */
@FunctionalInterface
public interface TagFilter {
    /** Selects all messages. */
    TagFilter ALL = code -> true;

    /** Whether a message with this code is selected. Different tags may have the same hash. */
    boolean matches(long tagsCode);
}
