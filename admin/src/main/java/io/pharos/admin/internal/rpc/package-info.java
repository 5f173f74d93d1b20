/** Blocking requests to name servers and brokers, and results that name the servers that failed. */
@NullMarked
package io.pharos.admin.internal.rpc;

import org.jspecify.annotations.NullMarked;
