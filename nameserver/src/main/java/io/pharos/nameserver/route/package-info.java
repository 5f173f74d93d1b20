/**
 * The route state machine of the name server. A single writer applies events sequentially. The state of each topic and
 * broker group is an immutable value that is replaced on change, so a reader needs only one reference. This package
 * uses no sockets, and time is passed in as a value.
 */
@NullMarked
package io.pharos.nameserver.route;

import org.jspecify.annotations.NullMarked;
