/** The requests and settings of lite topics. Not part of the public API. */
@NullMarked
package io.pharos.protocol.internal.lite;

import org.jspecify.annotations.NullMarked;
