/** Sending: batching, queue selection, retries and back-pressure. */
@NullMarked
package io.pharos.client.producer;

import org.jspecify.annotations.NullMarked;
