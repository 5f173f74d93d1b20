/** Decides which of the project's own tests run, how often and with which seeds. */
@NullMarked
package io.pharos.suite.internal;

import org.jspecify.annotations.NullMarked;
