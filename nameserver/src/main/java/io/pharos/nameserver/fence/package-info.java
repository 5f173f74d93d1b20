/**
 * Write fences that operators set. They are independent of broker registrations, persisted before they are
 * acknowledged, and exchanged with peer name servers. The last writer wins.
 */
@NullMarked
package io.pharos.nameserver.fence;

import org.jspecify.annotations.NullMarked;
