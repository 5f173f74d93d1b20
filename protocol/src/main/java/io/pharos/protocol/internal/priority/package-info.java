/** Message priorities, as clients, brokers and tools share them. */
@NullMarked
package io.pharos.protocol.internal.priority;

import org.jspecify.annotations.NullMarked;
