/** What sees single messages: trace records and spans. */
@NullMarked
package io.pharos.client.internal.tracing;

import org.jspecify.annotations.NullMarked;
