package io.pharos.broker.admin.handler;

import io.pharos.broker.admin.handler.IgnoredRedirects.Ignored;
import io.pharos.broker.admin.handler.ProgressTracker.Symptom;
import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.consume.pop.Overlap;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.group.GetStalls.Stall;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.options.Conflict;
import io.pharos.protocol.internal.pop.GetBlockedKeys;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Says why a group makes no progress in a queue of a broker, and what to do. */
record StallTexts(String broker) {
    private static final int MAX_NAMES = 3;

    Stall blocked(GroupQueue queue, Symptom symptom, long offset) {
        return stall(
                queue,
                "blocked for " + symptom.duration().toSeconds() + " s by the message at offset[" + offset
                        + "], which was delivered and is not finished",
                skipRemedy(queue, offset));
    }

    Stall keyBlocked(GroupQueue queue, Symptom symptom, long offset) {
        return stall(
                queue,
                "waiting in one key for " + symptom.duration().toSeconds() + " s for the message at offset[" + offset
                        + "], which was delivered and is not finished, and does not block other keys",
                skipRemedy(queue, offset));
    }

    /** A new master does not know for how long. */
    Stall stillBlocked(GroupQueue queue, long offset, int retries, boolean ordersKeys) {
        return stall(
                queue,
                (ordersKeys ? "waiting in one key for" : "blocked by") + " the message at offset[" + offset
                        + "], which is not finished after " + retries + " retries",
                skipRemedy(queue, offset));
    }

    private String skipRemedy(GroupQueue queue, long offset) {
        return "fix the consumer, or make the message a dead letter with " + command("skip", queue, offset);
    }

    Stall blockedByExpired(GroupQueue queue, Symptom symptom) {
        return stall(
                queue,
                "blocked for " + symptom.duration().toSeconds() + " s by the message at offset["
                        + symptom.queue().offset() + "], which was delivered and has expired since",
                "fix the consumer, or move it on with "
                        + command("reset", queue, symptom.queue().min()));
    }

    Stall notReceived(GroupQueue queue, Symptom symptom) {
        long waiting = symptom.queue().unconsumed() - symptom.queue().inFlight();
        return stall(
                queue,
                "not received from for " + symptom.duration().toSeconds() + " s, although " + waiting
                        + " messages wait; the consumers hold "
                        + symptom.queue().inFlight() + " others",
                "check that the consumers' listeners return, and that they receive from this broker");
    }

    Stall refused(GroupQueue queue, Symptom symptom, Conflict conflict) {
        return stall(
                queue,
                "not received from for " + symptom.duration().toSeconds()
                        + " s, because the broker refuses the group's pops: " + conflict.problem(),
                conflict.remedy());
    }

    /** It names no key, because that takes a right to the topic. */
    Stall keyAtLimit(GroupQueue queue, Symptom symptom, int limit, GetBlockedKeys.Key key) {
        return stall(
                queue,
                "held up for " + symptom.duration().toSeconds() + " s: " + key.waiting()
                        + " messages wait for a key that has reached " + PopMode.MAX_INFLIGHT + "=" + limit
                        + ", which includes messages that wait for a retry; its oldest is at attempt " + key.attempts(),
                "find the key with 'pharos group describe " + word(queue.group())
                        + "'; then fix or skip its messages, or raise the limit");
    }

    Stall fallingBehind(GroupQueue queue, Symptom symptom) {
        return stall(
                queue,
                "falling behind for " + symptom.duration().toSeconds()
                        + " s: the topic's lag on this broker has only grown, from " + symptom.lagBefore() + " to "
                        + symptom.lag(),
                "add consumers or threads, or make them faster");
    }

    Stall ignoredRedirect(Ignored redirect) {
        return stall(
                redirect.queue(),
                "not read for " + redirect.duration().toSeconds() + " s: a consumer on " + redirect.host()
                        + " keeps asking for offset[" + redirect.offset()
                        + "], and does not follow the redirect to offset["
                        + redirect.target() + "]",
                "set that application's own offset to " + redirect.target());
    }

    /** The broker cannot know which of the two is the application. {@code others} is the number of further such queues. */
    Stall held(Overlap overlap, Duration duration, int others) {
        boolean byPop = overlap.held().byPop();
        String problem = "held for " + duration.toSeconds() + " s by "
                + consumers(byPop, overlap.held().consumers())
                + (others == 0 ? "" : ", like " + others + " more") + ", so "
                + consumers(!byPop, overlap.waiting()) + " cannot read it";
        if (overlap.idleAt().isEmpty()) {
            return stall(
                    overlap.queue(),
                    problem,
                    "unless a deploy is changing the group between pull and pop, stop the consumer that does not belong to it");
        }
        return stall(
                overlap.queue(),
                problem + "; the holder has stopped receiving, and its messages are still invisible",
                "wait for their invisible time; or, if the holder no longer works on them, deliver them again with "
                        + command("reset", overlap.queue(), overlap.idleAt().getAsLong()));
    }

    private static String consumers(boolean pop, List<String> ids) {
        return (pop ? "pop" : "pull") + " consumer"
                + ids.stream()
                        .limit(MAX_NAMES)
                        .map(Quoted::bounded)
                        .collect(Collectors.joining(", ", "[", ids.size() > MAX_NAMES ? ", ...]" : "]"));
    }

    private String command(String verb, GroupQueue queue, long offset) {
        return "'pharos group " + verb + " " + word(queue.group()) + " --topic " + word(queue.topic()) + " --broker "
                + word(broker) + " --queue " + queue.queueId() + " --offset " + offset + "'";
    }

    /** A name may have characters that a shell would interpret, such as {@code |}. */
    private static String word(String name) {
        return name.replaceAll("[^\\w%.-]", "\\\\$0");
    }

    private static Stall stall(GroupQueue queue, String problem, String remedy) {
        return new Stall(queue.topic(), queue.queueId(), problem, remedy);
    }
}
