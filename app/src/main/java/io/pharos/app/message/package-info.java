/** The {@code message} and {@code dlq} commands. */
@NullMarked
package io.pharos.app.message;

import org.jspecify.annotations.NullMarked;
