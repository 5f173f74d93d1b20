/** Consumer offsets, offset resets, and the reports built from them. */
@NullMarked
package io.pharos.broker.state.offset;

import org.jspecify.annotations.NullMarked;
