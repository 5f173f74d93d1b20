package io.pharos.store.object;

/**
 * An object's description.
 *
 * @param size in bytes
 * @param modifiedMillis when it was stored, by the object store's clock
 */
public record ObjectInfo(String key, long size, long modifiedMillis) {}
