/** The Java client. Start at {@link io.pharos.client.PharosClient}. */
@NullMarked
package io.pharos.client;

import org.jspecify.annotations.NullMarked;
