/** Client state that other broker packages use. Not public API. */
@NullMarked
package io.pharos.broker.client.internal;

import org.jspecify.annotations.NullMarked;
