/** The addresses that a server has in other networks. */
@NullMarked
package io.pharos.protocol.internal.network;

import org.jspecify.annotations.NullMarked;
