/** The {@code message} and {@code dlq} commands. */
@NullMarked
package io.pharos.app.internal.message;

import org.jspecify.annotations.NullMarked;
