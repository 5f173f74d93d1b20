/** The HTTP endpoint for metrics and health. It is independent of the server's requests and domain. */
@NullMarked
package io.pharos.server.http;

import org.jspecify.annotations.NullMarked;
