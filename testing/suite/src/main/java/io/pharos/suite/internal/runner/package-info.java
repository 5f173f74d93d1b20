/** Runs the test classes of all modules side by side, which Surefire cannot: it tests a module only after its dependencies. */
@NullMarked
package io.pharos.suite.internal.runner;

import org.jspecify.annotations.NullMarked;
