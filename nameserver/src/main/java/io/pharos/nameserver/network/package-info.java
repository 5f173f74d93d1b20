/** The addresses that servers have in other networks, and the routes that callers from there get. */
@NullMarked
package io.pharos.nameserver.network;

import org.jspecify.annotations.NullMarked;
