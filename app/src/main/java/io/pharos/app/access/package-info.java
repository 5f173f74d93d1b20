/** The commands for users and their rights. */
@NullMarked
package io.pharos.app.access;

import org.jspecify.annotations.NullMarked;
