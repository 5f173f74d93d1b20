/** Helpers shared by the server packages. Not public API. */
@NullMarked
package io.pharos.server.internal;

import org.jspecify.annotations.NullMarked;
