/** The benchmark of name servers. */
@NullMarked
package io.pharos.bench.nameserver;

import org.jspecify.annotations.NullMarked;
