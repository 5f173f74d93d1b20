/** Where a message is, from what the broker has stored. */
@NullMarked
package io.pharos.broker.admin.trace;

import org.jspecify.annotations.NullMarked;
