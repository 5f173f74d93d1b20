/** The {@code drain}, {@code undrain} and {@code broker copy-metadata} commands. */
@NullMarked
package io.pharos.app.drain;

import org.jspecify.annotations.NullMarked;
