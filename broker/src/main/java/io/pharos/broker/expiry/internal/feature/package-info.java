/** Plugs the expiry of messages into the broker. */
@NullMarked
package io.pharos.broker.expiry.internal.feature;

import org.jspecify.annotations.NullMarked;
