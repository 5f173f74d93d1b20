/** The sample traffic of {@code pharos standalone --demo}, which the console's browser tests also use. */
@NullMarked
package io.pharos.console.demo;

import org.jspecify.annotations.NullMarked;
