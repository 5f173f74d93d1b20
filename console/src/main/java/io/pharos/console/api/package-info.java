/** The JSON API, a thin layer over the admin library. */
@NullMarked
package io.pharos.console.api;

import org.jspecify.annotations.NullMarked;
