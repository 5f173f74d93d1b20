/** The part of delay levels in a send. */
@NullMarked
package io.pharos.broker.delay.internal;

import org.jspecify.annotations.NullMarked;
