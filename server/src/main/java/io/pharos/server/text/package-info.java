/** Reads configuration files as editors save them. */
@NullMarked
package io.pharos.server.text;

import org.jspecify.annotations.NullMarked;
