/** The {@code topic} command. */
@NullMarked
package io.pharos.app.internal.topic;

import org.jspecify.annotations.NullMarked;
