/** Access planes of name server requests, and ownership of broker names. */
@NullMarked
package io.pharos.nameserver.access;

import org.jspecify.annotations.NullMarked;
