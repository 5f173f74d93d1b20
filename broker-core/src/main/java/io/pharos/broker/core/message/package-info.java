/** The stages of a send, stored message formats and store responses. Depends on no feature. */
@NullMarked
package io.pharos.broker.core.message;

import org.jspecify.annotations.NullMarked;
