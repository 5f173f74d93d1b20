/** Plugs replication and failover into a broker. */
@NullMarked
package io.pharos.broker.replication.internal.feature;

import org.jspecify.annotations.NullMarked;
