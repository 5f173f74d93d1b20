package io.pharos.store.batch;

/** Tells the store which topics are batch topics. Called before each append, without a lock; must not block. */
@FunctionalInterface
public interface BatchPolicy {
    BatchPolicy NONE = topic -> false;

    boolean isBatched(String topic);

    /** Called before a record with several messages is appended. Throws {@code StoreRefused} to refuse it. */
    default void beforeBatch() {}
}
