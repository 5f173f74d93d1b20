/** What brokers store, for how long, and in which tier. */
@NullMarked
package io.pharos.admin.internal.storage;

import org.jspecify.annotations.NullMarked;
