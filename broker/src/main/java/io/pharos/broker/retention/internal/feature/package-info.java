/** Plugs retention per topic into the broker. */
@NullMarked
package io.pharos.broker.retention.internal.feature;

import org.jspecify.annotations.NullMarked;
