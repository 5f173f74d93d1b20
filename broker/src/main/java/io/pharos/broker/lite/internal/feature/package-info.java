/** Adds lite topics to a broker. */
@NullMarked
package io.pharos.broker.lite.internal.feature;

import org.jspecify.annotations.NullMarked;
