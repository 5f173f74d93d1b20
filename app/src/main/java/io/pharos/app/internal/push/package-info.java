/** The file of {@code pharos push}. */
@NullMarked
package io.pharos.app.internal.push;

import org.jspecify.annotations.NullMarked;
