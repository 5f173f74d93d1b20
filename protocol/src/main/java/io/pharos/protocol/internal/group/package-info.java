/** The requests with which operators inspect and repair what groups are owed. */
@NullMarked
package io.pharos.protocol.internal.group;

import org.jspecify.annotations.NullMarked;
