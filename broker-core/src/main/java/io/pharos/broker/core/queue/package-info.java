/** Reading queues and waiting for their messages, for pull and pop alike. */
@NullMarked
package io.pharos.broker.core.queue;

import org.jspecify.annotations.NullMarked;
