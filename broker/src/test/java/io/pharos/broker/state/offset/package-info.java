/** Tests of offsets: rules, files that fail, races. */
@NullMarked
package io.pharos.broker.state.offset;

import org.jspecify.annotations.NullMarked;
