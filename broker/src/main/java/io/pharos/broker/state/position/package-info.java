/**
 * The rules for pulls and commits, and the history of the log that a position refers to. The table that stores the
 * offsets is in {@code offset}.
 *
 * <p>A position knows its history. {@code History} lists the breaks of the log and the deletions of topics, and each
 * starts a generation of the queues. A break stores only its log offset, from which a search finds where a queue ended.
 * {@code Generations} finds a caller's generation: Pharos's client sends it, and for other clients the broker records
 * where it last served them. {@code PositionRules} then decides on a pull or a consumer's commit as a pure function of that
 * and the group's {@code Position}. {@code StaleCommits} first screens a polling consumer's late commits, and resets,
 * copies and replication set offsets directly. Pop leases are separate log state, which follows every move of the
 * position. {@code IntactMark} lets the store prove that a crash has lost nothing.
 *
 * <p>A group's start is a log offset, so one {@code Start} covers all queues of a topic, also later ones. Other broker
 * groups adopt it by time ({@code StartExchange}). It travels with the history, in lines that older builds skip,
 * because a first heartbeat must not raise the feature level.
 *
 * <p>Rare cases:
 *
 * <ul>
 *   <li>If a rebalance gives a 4.9 client a queue within 10 s of a reset, it repeats what it has processed in that
 *       time.
 *   <li>Apache's remoting clients are checked for a day after a break. After a topic's deletion, that covers only
 *       offsets that the deleted queue had reached. A moved consumer's late commits are ignored. Polling consumers keep
 *       their fetched messages, so their commits up to 10,000 below the old position are ignored until they commit a
 *       lower or a higher offset, or have caught up. A commit of exactly the old offset stays ignored, so the group
 *       shows a lag until its next message, and a drain waits for it. A {@code DefaultMQPullConsumer} is moved once on
 *       each connection, or only once if its group has no offset in the queue. A broadcasting consumer is moved again
 *       if it restarts before it has passed its old offset.
 *   <li>According to its source, the client for C++ treats a failed offset query as "no offset". The broker moves such
 *       a push consumer from the queue's end to its group's offset.
 *   <li>If a group's offset cannot be determined, the client is made to retry its query, because 4.x treats any error
 *       as "no offset".
 *   <li>A pull after the end of a queue is redirected to that end. Apache's push, lite pull and broadcasting consumers
 *       never choose such an offset, so they are moved back as after a break.
 *   <li>After a break, the queues that Apache RocketMQ's clients have read are recorded: 50,000 by client, and 100,000
 *       by connection. Beyond that, the oldest client is forgotten, which can repeat messages. The oldest connections
 *       count as checked, and the broker logs that.
 *   <li>Apache's broadcasting consumers before 5.2 cannot lower the offsets in their file. They follow a redirect only
 *       while they run, and finish the messages that they have already fetched.
 *   <li>For a skip, the broker knows what an offline group has received only if the group has read the queue since the
 *       broker's start.
 * </ul>
 */
@NullMarked
package io.pharos.broker.state.position;

import org.jspecify.annotations.NullMarked;
