/** Stores the batch of a producer without objects for each of its messages. */
@NullMarked
package io.pharos.store.batch;

import org.jspecify.annotations.NullMarked;
