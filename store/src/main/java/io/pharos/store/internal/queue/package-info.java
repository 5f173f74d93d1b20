/** Consume queues, and the dispatch of records to them. */
@NullMarked
package io.pharos.store.internal.queue;

import org.jspecify.annotations.NullMarked;
