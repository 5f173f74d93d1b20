/** Retention per topic, and the status of a broker's storage. */
@NullMarked
package io.pharos.protocol.internal.storage;

import org.jspecify.annotations.NullMarked;
