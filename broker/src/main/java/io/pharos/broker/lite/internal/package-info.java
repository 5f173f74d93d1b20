/** Lite topics: many ordered channels within one parent topic. */
@NullMarked
package io.pharos.broker.lite.internal;

import org.jspecify.annotations.NullMarked;
