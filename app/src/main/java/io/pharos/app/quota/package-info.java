/** The command {@code pharos quota}. */
@NullMarked
package io.pharos.app.quota;

import org.jspecify.annotations.NullMarked;
