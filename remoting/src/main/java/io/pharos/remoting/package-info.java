/**
 * Connections, requests and responses: the transport of every Pharos server and client. Netty stays inside this
 * package. Other code uses {@link io.pharos.remoting.Connection}, {@link io.pharos.remoting.Handler} and
 * {@link io.pharos.remoting.RequestTable}.
 */
@NullMarked
package io.pharos.remoting;

import org.jspecify.annotations.NullMarked;
