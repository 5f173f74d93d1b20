package io.pharos.app.generated.model;

import java.util.List;

/**
 * The turns of keys among a group's queues on one broker group. Messages with odd and even numbers have different keys. The
 * producers do not choose queues by these keys, so a message that its queue withholds after a move holds up none in another.
 */
record Keys(int limit, List<Position> positions, long slotsSince) {
    /**
     * Checks that a delivered message is among the first unfinished ones of its key, or follows them in a run.
     *
     * @return the earlier messages of its run
     */
    List<Lease> checkTurn(Queue queue, Delivery delivery, Response response) {
        List<Lease> run = response.leases().stream()
                .filter(earlier -> limit == 1 && haveOneKey(earlier.delivery().message(), delivery.message()))
                .toList();
        Rule.RUNS.check(
                run.size() < response.maxRun(), () -> delivery + " makes a run longer than " + response.maxRun());
        long ahead = ahead(queue, delivery.offset(), false);
        Rule.KEY_TURNS.check(
                ahead < limit + run.size(), () -> delivery + " has overtaken " + ahead + " messages of its key");
        return run;
    }

    private static boolean haveOneKey(Message one, Message other) {
        return one.number() % 2 == other.number() % 2;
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
        long before = countsTies ? queue.timeAt(offset) + 1 : Math.min(queue.timeAt(offset), slotsSince);
        return positions.stream()
                .flatMap(other -> other.unfinished()
                        .filter(its -> other.queue().equals(queue)
                                ? its < offset
                                : other.queue().timeAt(its) < before)
                        .mapToObj(other.queue()::at))
                .filter(message -> haveOneKey(message, queue.at(offset)))
                .count();
    }
}
