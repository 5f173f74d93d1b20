/**
 * Polls peer name servers for their fence decisions and the brokers that they see. This runs in the background: no
 * response waits for a peer.
 */
@NullMarked
package io.pharos.nameserver.peer;

import org.jspecify.annotations.NullMarked;
