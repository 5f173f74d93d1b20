/**
 * Small main classes around Apache RocketMQ's client and tools. They run in child processes on the class path of an
 * Apache RocketMQ release, and read commands as lines from standard input. This package is the only Pharos code on
 * their class path.
 */
@NullMarked
package io.pharos.interop.agent;

import org.jspecify.annotations.NullMarked;
