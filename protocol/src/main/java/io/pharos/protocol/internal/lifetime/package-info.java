/** How long a message lives: its time to live, and the groups for which a topic keeps it. */
@NullMarked
package io.pharos.protocol.internal.lifetime;

import org.jspecify.annotations.NullMarked;
