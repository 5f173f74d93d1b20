/** A JUnit 5 extension that runs Pharos in the JVM of a test. */
@NullMarked
package io.pharos.junit;

import org.jspecify.annotations.NullMarked;
