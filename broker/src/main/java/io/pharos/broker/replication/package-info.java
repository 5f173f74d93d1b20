/** The layer that copies the log to other replicas, and decides the broker's role. */
package io.pharos.broker.replication;
