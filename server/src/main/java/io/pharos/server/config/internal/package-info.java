/** Settings that servers read alike, and that are not part of the public API. */
@NullMarked
package io.pharos.server.config.internal;

import org.jspecify.annotations.NullMarked;
