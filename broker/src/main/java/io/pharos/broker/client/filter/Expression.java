package io.pharos.broker.client.filter;

import org.jspecify.annotations.Nullable;

/** A compiled part of a filter. */
@FunctionalInterface
interface Expression {
    /**
     * Returns a String, Integer, Long, Double or Boolean, or null for "unknown".
     *
     * @throws IllegalArgumentException when a property does not convert to the type that it is compared with
     */
    @Nullable
    Object evaluate(String properties);
}
