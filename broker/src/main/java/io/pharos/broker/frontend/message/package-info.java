/** The checks of a producer's message, and the properties with which it is stored. */
@NullMarked
package io.pharos.broker.frontend.message;

import org.jspecify.annotations.NullMarked;
