/** The exceptions of the client. */
@NullMarked
package io.pharos.client.error;

import org.jspecify.annotations.NullMarked;
