/** Consume queues, and the dispatch of records to them. */
@NullMarked
package io.pharos.store.queue;

import org.jspecify.annotations.NullMarked;
