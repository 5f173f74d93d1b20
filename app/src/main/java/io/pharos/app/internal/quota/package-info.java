/** The command {@code pharos quota}. */
@NullMarked
package io.pharos.app.internal.quota;

import org.jspecify.annotations.NullMarked;
