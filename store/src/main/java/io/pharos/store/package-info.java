/** The commit log and the data derived from it: consume queues, key index and checkpoint. Has no network code. */
@NullMarked
package io.pharos.store;

import org.jspecify.annotations.NullMarked;
