/** The file of {@code pharos push}. */
@NullMarked
package io.pharos.app.push;

import org.jspecify.annotations.NullMarked;
