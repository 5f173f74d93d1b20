package io.pharos.app.generated.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/** The messages that a group has failed: those that return to it, and its dead letters. */
public final class Retries {
    /** The delay level of the first retry. Each further one has the next level. */
    private static final int FIRST_LEVEL = 3;

    private final List<Retry> waiting = new ArrayList<>();
    private final List<Failed> deadLetters = new ArrayList<>();

    private List<Integer> backoff = List.of();

    /** The letters that were resent by their key, and may thus lie between pending ones. */
    private final List<Message> resentAhead = new ArrayList<>();

    /** A message with the queue that it came from. */
    public record Failed(Message message, Queue origin) {
        String broker() {
            return origin.ref().broker();
        }
    }

    /** {@code owed} is false where the manual leaves it open whether the retry arrives. */
    private record Retry(Failed failed, int count, long dueAt, boolean owed) {}

    void retry(Failed failed, int retriesSoFar, long now) {
        int minutes = backoff.isEmpty()
                ? FIRST_LEVEL + retriesSoFar
                : backoff.get(Math.min(retriesSoFar, backoff.size() - 1));
        waiting.add(new Retry(failed, retriesSoFar + 1, now + Model.minutes(minutes), true));
    }

    /** The delays of later failures, in minutes. The last one repeats, and none means the default. */
    public void setBackoff(List<Integer> minutes) {
        backoff = minutes;
    }

    public List<Integer> backoff() {
        return backoff;
    }

    /** Whether no retry waits. */
    public boolean isEmpty() {
        return waiting.isEmpty();
    }

    void deadLetter(Failed failed) {
        deadLetters.add(failed);
    }

    /** The dead letters on some broker groups that have not been resent, in the order of their numbers. */
    public List<Message> deadLetters(Predicate<String> brokers) {
        return deadLetters.stream()
                .filter(failed -> brokers.test(failed.broker()))
                .map(Failed::message)
                .sorted()
                .toList();
    }

    /** Dead letters return at once, with a retry count of 0. Those of a deleted topic may have no reader. */
    public void resend(Predicate<Queue> exists, long now) {
        deadLetters.forEach(failed -> waiting.add(new Retry(failed, 0, now, exists.test(failed.origin()))));
        deadLetters.clear();
    }

    /** The retries that the group must receive now, of the queues that a consumer reads. */
    public List<Message> due(Predicate<QueueRef> read, long now) {
        return waiting.stream()
                .filter(retry -> retry.owed() && retry.dueAt() <= now)
                .filter(retry -> read.test(retry.failed().origin().ref()))
                .map(retry -> retry.failed().message())
                .toList();
    }

    /** Checks a message from a retry topic. */
    Failed delivered(Delivery delivery, long now) {
        Retry found = waiting.stream()
                .filter(retry -> retry.failed().message().equals(delivery.message())
                        && retry.failed().broker().equals(delivery.queue().broker())
                        && retry.count() == delivery.retries()
                        && retry.dueAt() <= now)
                .findFirst()
                .orElseThrow(() -> Rule.NO_OTHER_RETRY.broken("the group is not owed " + delivery));
        waiting.remove(found);
        return found.failed();
    }

    /** Drops each dead letter of a message. */
    public void drop(Message message) {
        deadLetters.removeIf(failed -> failed.message().equals(message));
    }

    /** How many further letters a message's id may name. */
    public int resentAhead(Message message) {
        return Collections.frequency(resentAhead, message);
    }

    /** The retries that a pop has claimed end with the offsets, and the others still arrive. */
    void forgotten(Topic topic) {
        waiting.replaceAll(retry -> topic.queues().contains(retry.failed().origin())
                ? new Retry(retry.failed(), retry.count(), retry.dueAt(), false)
                : retry);
    }

    void brokerRemoved(String broker) {
        waiting.removeIf(retry -> retry.failed().broker().equals(broker));
        deadLetters.removeIf(failed -> failed.broker().equals(broker));
    }

    /** A topic's retries end with it. Dead letters belong to the group, and stay. */
    void deleted(Topic topic) {
        waiting.removeIf(retry -> topic.queues().contains(retry.failed().origin()));
    }

    /** As {@link #resend}, for the dead letters of one message. */
    public void resend(Message message, Predicate<Queue> exists, long now) {
        deadLetters.stream()
                .filter(failed -> failed.message().equals(message))
                .forEach(failed -> waiting.add(new Retry(failed, 0, now, exists.test(failed.origin()))));
        deadLetters.stream().map(Failed::message).filter(message::equals).forEach(resentAhead::add);
        drop(message);
    }
}
