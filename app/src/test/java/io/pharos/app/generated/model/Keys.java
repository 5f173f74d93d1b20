package io.pharos.app.generated.model;

import java.util.List;

/** The turns of keys among a group's queues on one broker group. Messages with odd and even numbers have different keys. */
record Keys(int limit, List<Position> positions) {
    /** Checks that a delivered message is among the first unfinished ones of its key. */
    void checkTurn(Queue queue, long offset) {
        long ahead = ahead(queue, offset, false);
        Rule.KEY_TURNS.check(
                limit == 0 || ahead < limit,
                () -> queue.at(offset) + " has overtaken " + ahead + " messages of its key");
    }

    /** The messages that pops must deliver now. */
    List<Message> visible(long now) {
        return positions.stream()
                .flatMap(position -> position.unfinished()
                        .filter(offset -> !position.isInvisible(offset, now))
                        .filter(offset -> limit == 0 || ahead(position.queue(), offset, true) < limit)
                        .mapToObj(position.queue()::at))
                .toList();
    }

    /** The order of messages that one step has stored in different queues is open. {@code countsTies} takes the others first. */
    private long ahead(Queue queue, long offset, boolean countsTies) {
        long before = queue.timeAt(offset) + (countsTies ? 1 : 0);
        return positions.stream()
                .flatMap(other -> other.unfinished()
                        .filter(its -> other.queue().equals(queue)
                                ? its < offset
                                : other.queue().timeAt(its) < before)
                        .mapToObj(other.queue()::at))
                .filter(message -> message.number() % 2 == queue.at(offset).number() % 2)
                .count();
    }
}
