/** Immutable messages and receipts. */
@NullMarked
package io.pharos.client.message;

import org.jspecify.annotations.NullMarked;
