/** Delayed messages. They wait in their own topic, with one queue for each delay level. */
@NullMarked
package io.pharos.broker.send.delay;

import org.jspecify.annotations.NullMarked;
