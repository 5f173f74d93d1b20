/** Routing, request checks, input parsing, auditing and static files. */
@NullMarked
package io.pharos.console.http;

import org.jspecify.annotations.NullMarked;
