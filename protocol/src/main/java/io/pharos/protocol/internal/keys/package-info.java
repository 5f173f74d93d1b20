/** The attributes by which a consumer group has keys or a broadcast. */
@NullMarked
package io.pharos.protocol.internal.keys;

import org.jspecify.annotations.NullMarked;
