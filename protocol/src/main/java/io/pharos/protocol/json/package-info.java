/** The JSON handling that bodies and persisted tables share. */
@NullMarked
package io.pharos.protocol.json;

import org.jspecify.annotations.NullMarked;
