/** Route watch: pushes route changes to the clients that subscribed to them. */
@NullMarked
package io.pharos.nameserver.watch;

import org.jspecify.annotations.NullMarked;
