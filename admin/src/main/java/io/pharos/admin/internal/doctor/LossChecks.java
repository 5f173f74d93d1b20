package io.pharos.admin.internal.doctor;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.doctor.Finding.Check;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Examples;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.GetLosses;
import io.pharos.protocol.internal.storage.ReserveTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the groups that are about to lose unread messages on one master, or keep making dead letters there. */
final class LossChecks {
    private static final Duration DOWNLOAD_TIMEOUT = Duration.ofSeconds(3);
    private static final int MAX_EXAMPLES = 5;

    private LossChecks() {}

    static List<Finding> examine(BrokerClient broker) {
        GetLosses.Answer losses =
                broker.client().poller().until(DOWNLOAD_TIMEOUT, () -> read(broker), read -> read.pending() == 0);
        List<Finding> findings = new ArrayList<>();
        losses.backlogs().forEach(backlog -> findings.add(atRisk(broker, backlog)));
        losses.letters()
                .forEach(letters -> findings.add(Finding.ofGroup(
                        Check.DEAD_LETTERS,
                        letters.group(),
                        broker + ": keeps making dead letters, " + letters.count() + " in the last "
                                + GetLosses.LETTER_MINUTES + " minutes",
                        "find the cause with 'pharos dlq list " + letters.group()
                                + "', fix the consumer, and then resend them")));
        if (losses.pending() > 0) {
            findings.add(new Finding(
                    Check.NOT_CHECKED,
                    broker.name(),
                    "tiered storage has not returned the age of " + losses.pending() + " backlogs in time",
                    "run 'pharos doctor' again; 'pharos storage status' shows whether tiered storage fails"));
        }
        return findings;
    }

    /** A group that nobody uses loses messages for ever, so it is no fault. */
    static Optional<String> noteOnAbandoned(AdminClient client, List<BrokerClient> masters) {
        List<String> groups = client.gather(masters, LossChecks::read).value().values().stream()
                .flatMap(losses -> losses.abandoned().stream())
                .distinct()
                .sorted()
                .toList();
        return groups.isEmpty()
                ? Optional.empty()
                : Optional.of("Groups without consumers have lost unread messages, and get no further warning: "
                        + Examples.of(groups, MAX_EXAMPLES) + ". Start their consumers, or delete them");
    }

    private static GetLosses.Answer read(BrokerClient broker) {
        return broker.client()
                .find(
                        broker.ref().address(),
                        new GetLosses(),
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                        GetLosses.Answer::decode)
                .orElse(GetLosses.Answer.NONE);
    }

    private static Finding atRisk(BrokerClient broker, GetLosses.Backlog backlog) {
        String group = backlog.group();
        String fate = backlog.forSpace()
                ? "will be deleted to free space as the disk fills"
                : timeLeft(backlog.leftMillis()) + ", by the retention of "
                        + ReserveTime.format(backlog.retentionHours());
        String delay = backlog.forSpace()
                ? "free disk space, or run 'pharos config set cleanFileForciblyEnable=false', after which a full disk rejects sends instead"
                : "run 'pharos topic update " + backlog.topic() + " --retention "
                        + ReserveTime.format(longerRetention(backlog)) + "', which needs more storage";
        String remedy = backlog.hasConsumers()
                ? "let it catch up (see 'pharos group describe " + group + "'); to gain time, " + delay
                : "start its consumers; to gain time, " + delay
                        + "; if it no longer reads the topic, run 'pharos group forget " + group + " -t "
                        + backlog.topic() + "'";
        return Finding.ofGroup(
                        Check.UNREAD_AT_RISK,
                        group,
                        broker + ": the oldest of its " + backlog.messages() + " unread messages in topic "
                                + backlog.topic() + " " + fate,
                        remedy)
                .inTopic(backlog.topic());
    }

    /** In hours. Messages outlive the broker's retention until their segment is deleted, but not that of a topic. */
    private static long longerRetention(GetLosses.Backlog backlog) {
        long overdueHours = backlog.leftMillis() >= 0
                ? 0
                : Duration.ofMillis(-backlog.leftMillis()).toHours() + 1;
        return overdueHours + 2 * backlog.retentionHours();
    }

    private static String timeLeft(long millis) {
        Duration left = Duration.ofMillis(millis);
        if (left.toMinutes() <= 0) {
            return "can be deleted at any moment";
        }
        return "expires in " + (left.toHours() >= 2 ? left.toHours() + " h" : left.toMinutes() + " min");
    }
}
