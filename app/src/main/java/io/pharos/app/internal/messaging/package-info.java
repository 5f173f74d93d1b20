/** Commands on the Java client: produce, consume and perf. */
@NullMarked
package io.pharos.app.internal.messaging;

import org.jspecify.annotations.NullMarked;
