/** What applications have declared for a topic, as the brokers keep it. */
@NullMarked
package io.pharos.protocol.internal.declaration;

import org.jspecify.annotations.NullMarked;
