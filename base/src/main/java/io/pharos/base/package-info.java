/**
 * The foundation of Pharos: time, a single-threaded event loop, atomic files and addresses. Nothing here depends on the
 * protocol or on sockets. This is the only package that reads the system clock.
 */
@NullMarked
package io.pharos.base;

import org.jspecify.annotations.NullMarked;
