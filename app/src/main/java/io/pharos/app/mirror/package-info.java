/** The command {@code pharos mirror}. */
@NullMarked
package io.pharos.app.mirror;

import org.jspecify.annotations.NullMarked;
