/**
 * What only an operator brings to a broker group that joins or returns: its topics, whatever is older than the catalog, and the removal of
 * messages. The values come from the other brokers. A group that the name servers refuse is changed at its own address, and admitted afterwards.
 */
@NullMarked
package io.pharos.admin.internal.catchup;

import org.jspecify.annotations.NullMarked;
