/** Plugs administration into a broker: topics, groups, progress, messages and settings. */
@NullMarked
package io.pharos.broker.handler.internal.feature;

import org.jspecify.annotations.NullMarked;
