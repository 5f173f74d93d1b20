/**
 * The switch of a broker group from an Apache RocketMQ master to its Pharos slave. Not public API.
 *
 * <p>{@code Migration} keeps its state on the two brokers: the pause in the old master's settings
 * ({@code ApacheFence}), and the new role in the new master's store ({@code PromotionRecord}). The slave takes over only from
 * a master that is retired, and an abort ends the retirement before it asks the slave, so the two cannot both serve.
 * The new master registers last, after it has received the users.
 */
@NullMarked
package io.pharos.admin.internal.migration;

import org.jspecify.annotations.NullMarked;
