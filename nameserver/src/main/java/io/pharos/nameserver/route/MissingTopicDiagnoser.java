package io.pharos.nameserver.route;

import io.pharos.base.Clock;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.route.Names;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Diagnoses why a topic has no route, using only existing state. Each query costs a few lookups by name, regardless of
 * the number of topics and brokers. Thread-safe.
 */
final class MissingTopicDiagnoser {
    /** The topic whose route producers use for automatically created topics. Source: its name on the wire. */
    private static final String TEMPLATE = "TBW102";

    private static final char NAMESPACE_END = '%';

    /** Apache RocketMQ brokers register every 10 to 60 s, by default every 30 s ({@code registerNameServerPeriod}). */
    private static final Duration MAX_REGISTRATION_PERIOD = Duration.ofSeconds(60);

    private static final Duration RECENTLY = Duration.ofMinutes(10);

    private final RouteView view;
    private final LiveBrokers live;
    private final Clock clock;
    private final long startedNanos;

    /** Must be created at startup, because it measures the name server's uptime from this call. */
    MissingTopicDiagnoser(RouteView view, LiveBrokers live, Clock clock) {
        this.view = view;
        this.live = live;
        this.clock = clock;
        this.startedNanos = clock.monotonicNanos();
    }

    /** Returns the most likely reason why no broker has this topic. The name need not be valid. */
    MissingTopicReason of(String topic) {
        if (Names.registeredTopicProblem(topic) != null) {
            return new MissingTopicReason(
                    MissingTopicReason.Cause.IMPOSSIBLE_NAME,
                    "no topic can have that name: it is blank, too long, or has control characters or slashes");
        }
        long now = clock.monotonicNanos();
        List<TopicRemoval> left = view.departures().of(topic);
        if (!left.isEmpty()) {
            return left(left.get(0), now);
        }
        boolean justStarted = now - startedNanos < MAX_REGISTRATION_PERIOD.toNanos();
        int brokers = live.size();
        if (brokers == 0) {
            return noBroker(justStarted, now);
        }
        String known = otherSpelling(topic);
        if (known != null) {
            return new MissingTopicReason(
                    MissingTopicReason.Cause.OTHER_SPELLING,
                    "there is a topic[" + known + "], whose name differs in namespace, case or blanks");
        }
        if (justStarted) {
            return new MissingTopicReason(
                    MissingTopicReason.Cause.JUST_STARTED,
                    "this name server started " + shown(now - startedNanos) + " ago and not all brokers may have"
                            + " registered, so far " + brokers + "; by default they do so every 30 s");
        }
        MissingTopicReason special = special(topic, brokers);
        return special == null ? unknown(brokers, now) : special;
    }

    private static MissingTopicReason left(TopicRemoval last, long now) {
        return new MissingTopicReason(
                MissingTopicReason.Cause.LEFT,
                "it left broker[" + last.brokerName() + "] " + shown(now - last.atNanos()) + " ago: "
                        + last.why().clause());
    }

    private MissingTopicReason noBroker(boolean justStarted, long now) {
        String age = shown(now - startedNanos);
        return new MissingTopicReason(
                MissingTopicReason.Cause.NO_BROKER,
                justStarted
                        ? "no broker has registered at this name server, which started " + age
                                + " ago; by default brokers register every 30 s"
                        : "no broker is registered at this name server, which started " + age
                                + " ago; see namesrvAddr and the logs of the brokers");
    }

    /** Finds a topic with a similar name, using one lookup per guess. */
    private @Nullable String otherSpelling(String topic) {
        String bare = topic.strip();
        String lower = bare.toLowerCase(Locale.ROOT);
        String upper = bare.toUpperCase(Locale.ROOT);
        String capital = upper.substring(0, 1) + bare.substring(1);
        String small = lower.substring(0, 1) + bare.substring(1);
        String unspaced = bare.substring(bare.indexOf(NAMESPACE_END) + 1);
        for (String guess : List.of(bare, lower, upper, capital, small, unspaced)) {
            Topic known = view.topic(guess);
            if (known != null) {
                return known.name();
            }
        }
        return null;
    }

    private @Nullable MissingTopicReason special(String topic, int brokers) {
        if (topic.startsWith(Names.RETRY)) {
            return new MissingTopicReason(
                    MissingTopicReason.Cause.CREATED_BY_USE,
                    "brokers create it when a consumer of group["
                            + Quoted.bounded(topic.substring(Names.RETRY.length()))
                            + "] first connects, and none has");
        }
        if (topic.startsWith(Names.DEAD_LETTERS)) {
            return new MissingTopicReason(
                    MissingTopicReason.Cause.CREATED_BY_USE,
                    "brokers create it for the first message that consumers of group["
                            + Quoted.bounded(topic.substring(Names.DEAD_LETTERS.length()))
                            + "] fail to consume, and there was none");
        }
        return topic.equals(TEMPLATE)
                ? new MissingTopicReason(
                        MissingTopicReason.Cause.NO_AUTOMATIC_CREATION,
                        "it stands for topics that brokers create by themselves, and none of the registered ones ("
                                + brokers + ") does (autoCreateTopicEnable); create topics before they are used")
                : null;
    }

    private MissingTopicReason unknown(int brokers, long now) {
        TopicRemoval.Group gone = view.departures().lastGroup();
        if (gone != null && now - gone.atNanos() < RECENTLY.toNanos()) {
            return new MissingTopicReason(
                    MissingTopicReason.Cause.BROKER_LEFT,
                    "none of the registered brokers (" + brokers + ") has it; it may have been among the "
                            + gone.topics()
                            + " topics of broker[" + gone.brokerName() + "], which left " + shown(now - gone.atNanos())
                            + " ago: " + gone.why().clause());
        }
        return new MissingTopicReason(
                MissingTopicReason.Cause.NOT_CREATED,
                "none of the registered brokers (" + brokers
                        + ") has it: it was not created, or at brokers that register"
                        + " elsewhere"
                        + (view.topic(TEMPLATE) == null
                                ? ""
                                : "; brokers here create topics with their first message"));
    }

    private static String shown(long nanos) {
        Duration time = Duration.ofNanos(nanos);
        if (time.toMinutes() < 2) {
            return time.toSeconds() + " s";
        }
        if (time.toHours() < 2) {
            return time.toMinutes() + " min";
        }
        return time.toDays() < 2 ? time.toHours() + " h" : time.toDays() + " days";
    }
}
