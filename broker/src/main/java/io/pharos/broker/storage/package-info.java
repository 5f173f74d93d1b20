/** The layer that opens the store. It knows no topic or consumer group. */
package io.pharos.broker.storage;
