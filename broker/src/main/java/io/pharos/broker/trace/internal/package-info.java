/** Where a message is, from what the broker has stored. */
@NullMarked
package io.pharos.broker.trace.internal;

import org.jspecify.annotations.NullMarked;
