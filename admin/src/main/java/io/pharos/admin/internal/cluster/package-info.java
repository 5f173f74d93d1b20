/** Cluster discovery, typed broker queries, configuration, fences and the key-value store. */
@NullMarked
package io.pharos.admin.internal.cluster;

import org.jspecify.annotations.NullMarked;
