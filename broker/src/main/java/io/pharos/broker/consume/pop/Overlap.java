package io.pharos.broker.consume.pop;

import io.pharos.protocol.internal.group.GetQueueHolders;
import java.util.List;
import java.util.OptionalLong;

/**
 * A queue that one way of reading holds, while consumers of the other way ask for it.
 *
 * @param idleAt the group's offset, if the holders have stopped popping and only their invisible messages keep the queue
 */
public record Overlap(GroupQueue queue, GetQueueHolders.Held held, List<String> waiting, OptionalLong idleAt) {}
