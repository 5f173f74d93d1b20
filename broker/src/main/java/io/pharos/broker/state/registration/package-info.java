/**
 * The broker's registration with name servers, and its status.
 *
 * <p>After an update of {@code brokerIP1} or {@code advertisedPort}, the field {@code brokerAddr} of responses 317 and
 * 343 changes only after a restart.
 */
@NullMarked
package io.pharos.broker.state.registration;

import org.jspecify.annotations.NullMarked;
