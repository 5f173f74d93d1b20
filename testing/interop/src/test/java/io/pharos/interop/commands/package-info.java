/** Replays the commands of the last release against this build, and runs this build's commands against older servers. */
@NullMarked
package io.pharos.interop.commands;

import org.jspecify.annotations.NullMarked;
