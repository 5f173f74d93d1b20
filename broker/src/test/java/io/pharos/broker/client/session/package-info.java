/** Tests of the client registry. */
@NullMarked
package io.pharos.broker.client.session;

import org.jspecify.annotations.NullMarked;
