/** Deduplication: a message is stored once per id within its topic's window. */
@NullMarked
package io.pharos.broker.dedup.internal;

import org.jspecify.annotations.NullMarked;
