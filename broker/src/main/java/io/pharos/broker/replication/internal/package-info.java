/** Streams the commit log from a master to its slaves. */
@NullMarked
package io.pharos.broker.replication.internal;

import org.jspecify.annotations.NullMarked;
