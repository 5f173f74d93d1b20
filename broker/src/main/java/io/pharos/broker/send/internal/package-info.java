/** What other features add to retries. */
@NullMarked
package io.pharos.broker.send.internal;

import org.jspecify.annotations.NullMarked;
