/** Tests of the client registry. */
@NullMarked
package io.pharos.broker.client;

import org.jspecify.annotations.NullMarked;
