/**
 * Consumer positions, the history of the log that they refer to, and the rules for pulls and commits.
 *
 * <p>A position knows its history. {@code History} lists the breaks of the log and the deletions of topics, and each
 * starts a generation of the queues. A break stores only its log offset, from which a search finds where a queue ended.
 * {@code Generations} finds a caller's generation: Pharos's client sends it, and for other clients the broker records
 * where it last served them. {@code Decisions} then decides on a pull or a consumer's commit as a pure function of that
 * and the group's {@code Position}. {@code StaleCommits} first screens a polling consumer's late commits, and resets,
 * copies and replication set offsets directly. Pop leases are separate log state, which follows every move of the
 * position. {@code IntactMark} lets the store prove that a crash has lost nothing.
 *
 * <p>A group's start is a log offset, so one {@code Start} covers all queues of a topic, also later ones. Other broker
 * groups adopt it by time ({@code StartExchange}). It travels with the history, in lines that older builds skip,
 * because a first heartbeat must not raise the feature level.
 */
@NullMarked
package io.pharos.broker.position.internal;

import org.jspecify.annotations.NullMarked;
