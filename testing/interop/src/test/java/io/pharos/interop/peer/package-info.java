/**
 * The test lab: child processes of Apache RocketMQ and Pharos, with their ports, directories and logs. Every process is
 * destroyed when its lab closes, and at the latest when this process exits.
 */
@NullMarked
package io.pharos.interop.peer;

import org.jspecify.annotations.NullMarked;
