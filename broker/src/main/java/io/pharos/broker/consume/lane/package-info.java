/**
 * Lanes: consumer groups that take a part of another group's messages.
 *
 * <p>A {@code Period} is the range of the log in which a lane was open in a topic. From the periods, {@code Ownership}
 * gives each message one owner. Reads, lag, traces and {@code HandBacks} all ask it. A read waits at a message whose
 * owner is undecided, or whose key an earlier owner has not finished.
 *
 * <p>{@code LaneTable} stores these records. Each PUT replaces the period with the same start.
 *
 * <pre>{@code
 * PUT     base, topic, Period
 *                        +- lane
 *                        +- LaneRule*   since, property, value, first bucket, percent, ordered
 *                        +- end, phase
 *                        +- HandBack    log offset, by copy
 *                             +- Remainder*   queue id, ranges of unfinished offsets, the base group's offset
 * FORGET  base, topic
 *
 * log  ---+-----------+-----------+-----------+---------------+-----------+--->
 *        OPEN        OPEN       CLOSED   HANDING_BACK      SETTLED     RETIRED
 *         |  rule 1   |  rule 2   |
 *       start                    end
 * }</pre>
 *
 * <p>{@code LaneController} moves the periods through their phases. {@code LaneEndings} deletes and promotes lanes.
 */
@NullMarked
package io.pharos.broker.consume.lane;

import org.jspecify.annotations.NullMarked;
