/** Plugs the reports on storage into the broker. */
@NullMarked
package io.pharos.broker.usage.internal.feature;

import org.jspecify.annotations.NullMarked;
