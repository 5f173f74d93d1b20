/** The JSON API, a thin layer over the admin library. */
@NullMarked
package io.pharos.console.internal.api;

import org.jspecify.annotations.NullMarked;
