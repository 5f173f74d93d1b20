/** Tests of delayed messages. */
@NullMarked
package io.pharos.broker.send.delay;

import org.jspecify.annotations.NullMarked;
