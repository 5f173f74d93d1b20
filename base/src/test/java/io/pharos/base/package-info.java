/** Tests of the base module. Crashes are simulated with an in-memory file system, and by killing a real process. */
@NullMarked
package io.pharos.base;

import org.jspecify.annotations.NullMarked;
