/** What both servers report about their TLS certificates. */
@NullMarked
package io.pharos.server.tls.internal;

import org.jspecify.annotations.NullMarked;
