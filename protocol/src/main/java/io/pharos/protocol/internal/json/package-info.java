/** JSON forms that several extension requests share. */
@NullMarked
package io.pharos.protocol.internal.json;

import org.jspecify.annotations.NullMarked;
