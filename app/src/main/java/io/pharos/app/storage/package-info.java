/** The {@code storage} commands. */
@NullMarked
package io.pharos.app.storage;

import org.jspecify.annotations.NullMarked;
