/**
 * Opens the store and the state log for the other features, and finds single messages in them. The files themselves
 * belong to the module {@code store}.
 */
@NullMarked
package io.pharos.broker.storage.store;

import org.jspecify.annotations.NullMarked;
