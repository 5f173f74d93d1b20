/**
 * The benchmark of access control and quotas.
 *
 * <p>Run {@code ./bench/run access --works signed,users,flood --seconds 2}.
 *
 * <p>Sixteen connections each have 8 signed sends of 1 KiB in flight. Both systems get the same ACL 2.0 keys, and each
 * user has 10 entries. In a flood, one user offers ten times its quota of 2,000 messages a second, while another sends
 * 1,000 a second.
 */
@NullMarked
package io.pharos.bench.access;

import org.jspecify.annotations.NullMarked;
