/** What the broker passes to its handlers. Not public API. */
@NullMarked
package io.pharos.broker.handler.internal;

import org.jspecify.annotations.NullMarked;
