/**
 * The benchmark of the command line.
 *
 * <p>{@code ./bench/run cli} times each command and its equivalent in {@code mqadmin} 5.5.0, in a new process, against
 * the same local servers.
 */
@NullMarked
package io.pharos.bench.cli;

import org.jspecify.annotations.NullMarked;
