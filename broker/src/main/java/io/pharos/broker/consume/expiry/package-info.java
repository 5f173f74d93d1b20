/** The expiry of single messages. A send fixes a message's time to live, and a consumer's read skips the message once that has passed.
 * No thread scans for expired messages, and the feature has no replicated state. */
@NullMarked
package io.pharos.broker.consume.expiry;

import org.jspecify.annotations.NullMarked;
