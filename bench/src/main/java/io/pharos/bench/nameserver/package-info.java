/**
 * The benchmark of name servers.
 *
 * <p>Run {@code ./bench/run nameserver --seconds 2}.
 *
 * <p>The cluster has 32 brokers with 10,000 topics each. Frames match those of 5.x brokers, with realistic topic names.
 * One generator thread sends prepared frames and verifies each response's code, opaque and route, also after changed
 * registrations.
 */
@NullMarked
package io.pharos.bench.nameserver;

import org.jspecify.annotations.NullMarked;
