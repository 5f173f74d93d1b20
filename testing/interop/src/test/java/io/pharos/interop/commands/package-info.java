/** Replays the commands of earlier releases against this build. */
@NullMarked
package io.pharos.interop.commands;

import org.jspecify.annotations.NullMarked;
