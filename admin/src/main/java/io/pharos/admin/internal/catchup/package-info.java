/**
 * Brings a broker group that joins or returns up to date with the others.
 *
 * <p>The values come from the other brokers, because {@code mqadmin} writes there. The name servers keep only which
 * subjects a group has missed ({@code MissedChanges}). That tells an old value from a deliberate one, and a recreated
 * topic from the deleted one. An outdated group is changed at its own address, and admitted afterwards.
 */
@NullMarked
package io.pharos.admin.internal.catchup;

import org.jspecify.annotations.NullMarked;
