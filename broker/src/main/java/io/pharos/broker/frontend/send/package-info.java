/** Places the messages of a front end, and stores them on this broker or another. */
@NullMarked
package io.pharos.broker.frontend.send;

import org.jspecify.annotations.NullMarked;
