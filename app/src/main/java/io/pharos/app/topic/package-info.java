/** The {@code topic} command. */
@NullMarked
package io.pharos.app.topic;

import org.jspecify.annotations.NullMarked;
