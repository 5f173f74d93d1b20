/** Runnable examples of the Java client. Each takes the name server address as its argument. */
@NullMarked
package io.pharos.examples;

import org.jspecify.annotations.NullMarked;
