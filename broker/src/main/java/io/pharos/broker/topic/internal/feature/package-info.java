/** Plugs topics into a broker. */
@NullMarked
package io.pharos.broker.topic.internal.feature;

import org.jspecify.annotations.NullMarked;
