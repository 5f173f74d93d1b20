/** Decides whether a server may stop, and restarts a cluster one server at a time. */
@NullMarked
package io.pharos.admin.internal.restart;

import org.jspecify.annotations.NullMarked;
