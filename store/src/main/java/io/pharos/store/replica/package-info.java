/** The commit log as replication sees it. */
@NullMarked
package io.pharos.store.replica;

import org.jspecify.annotations.NullMarked;
