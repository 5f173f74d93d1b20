/** What the calls of all front ends share: the caller, the way to the right broker, receipts and traces. */
@NullMarked
package io.pharos.broker.frontend.call;

import org.jspecify.annotations.NullMarked;
