/** Calls to other servers, and the addresses that their connections may come from. */
@NullMarked
package io.pharos.server.peer;

import org.jspecify.annotations.NullMarked;
