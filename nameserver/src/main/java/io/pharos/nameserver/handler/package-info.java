/**
 * The request handlers of a name server. Each turns a typed request into a call to the routes, a store or the
 * configuration, and turns the result into the response. Handlers are stateless.
 */
@NullMarked
package io.pharos.nameserver.handler;

import org.jspecify.annotations.NullMarked;
