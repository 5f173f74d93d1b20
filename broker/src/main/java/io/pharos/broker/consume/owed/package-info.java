/** What consumer groups are owed, wherever it waits. */
@NullMarked
package io.pharos.broker.consume.owed;

import org.jspecify.annotations.NullMarked;
