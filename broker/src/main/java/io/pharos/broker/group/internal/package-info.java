/** What features add to the table of consumer groups. */
@NullMarked
package io.pharos.broker.group.internal;

import org.jspecify.annotations.NullMarked;
