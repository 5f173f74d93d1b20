/** Test fakes and helpers that several modules share, such as a manual clock. */
@NullMarked
package io.pharos.testkit;

import org.jspecify.annotations.NullMarked;
