/** Commands on the Java client: produce, consume and perf. */
@NullMarked
package io.pharos.app.messaging;

import org.jspecify.annotations.NullMarked;
