/** The {@code storage} commands. */
@NullMarked
package io.pharos.app.internal.storage;

import org.jspecify.annotations.NullMarked;
