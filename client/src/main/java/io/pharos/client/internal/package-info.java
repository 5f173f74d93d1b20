/** What producers and consumers share. Not public API. */
@NullMarked
package io.pharos.client.internal;

import org.jspecify.annotations.NullMarked;
