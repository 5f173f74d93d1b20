/** Broker settings that are not part of the released API. */
@NullMarked
package io.pharos.broker.config.internal;

import org.jspecify.annotations.NullMarked;
