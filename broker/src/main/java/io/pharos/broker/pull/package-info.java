/** Serves pulls, either at once or by long polling. */
@NullMarked
package io.pharos.broker.pull;

import org.jspecify.annotations.NullMarked;
