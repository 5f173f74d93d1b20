/** What other Pharos modules need from the transport. Not part of the public API. */
@NullMarked
package io.pharos.remoting.internal;

import org.jspecify.annotations.NullMarked;
