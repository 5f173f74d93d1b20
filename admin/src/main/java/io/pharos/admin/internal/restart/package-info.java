/**
 * Decides whether a server may stop, and restarts a cluster one server at a time.
 *
 * <p>If a server does not respond when its step begins, its return does not count as a restart: the command of
 * {@code --exec} must succeed for it. Without {@code --exec}, the restart waits until the server is ready, and then
 * asks the operator to restart it.
 */
@NullMarked
package io.pharos.admin.internal.restart;

import org.jspecify.annotations.NullMarked;
