/** Messages that wait in a system topic before they reach their real one. */
@NullMarked
package io.pharos.broker.topic.internal.parking;

import org.jspecify.annotations.NullMarked;
