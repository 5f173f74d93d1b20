/** Tests of handlers through the dispatcher, without a socket. */
@NullMarked
package io.pharos.broker.admin.handler;

import org.jspecify.annotations.NullMarked;
