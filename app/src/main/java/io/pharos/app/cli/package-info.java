/** What all client commands share: connection options, output, prompts and error handling. */
@NullMarked
package io.pharos.app.cli;

import org.jspecify.annotations.NullMarked;
