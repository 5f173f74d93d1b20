/** Stores the messages that producers send and that consumers send back. */
@NullMarked
package io.pharos.broker.send;

import org.jspecify.annotations.NullMarked;
