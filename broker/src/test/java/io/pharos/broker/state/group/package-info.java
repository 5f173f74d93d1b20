/** Tests of the table of groups. */
@NullMarked
package io.pharos.broker.state.group;

import org.jspecify.annotations.NullMarked;
