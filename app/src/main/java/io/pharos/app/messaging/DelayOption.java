package io.pharos.app.messaging;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.message.TimerAdmin;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.app.cli.Times;
import io.pharos.client.message.Message;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.message.DelayLevels;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.TypeConversionException;

/** Turns {@code --delay} and {@code --deliver-at} into a timing that has the same meaning on every broker. */
final class DelayOption {
    private DelayOption() {}

    /** A timer if all brokers have timers; otherwise the delay level of that length. */
    static UnaryOperator<Message> delay(String text, AdminClient admin) {
        if (text.matches("\\d{1,3}")) {
            int level = requireLevel(Integer.parseInt(text), admin);
            return message -> message.withDelayLevel(level);
        }
        Duration delay;
        try {
            delay = Times.duration(text);
        } catch (TypeConversionException malformed) {
            throw AdminException.invalid("--delay: " + malformed.getMessage());
        }
        if (new TimerAdmin(admin).allHaveTimers()) {
            return message -> message.withDelay(delay);
        }
        Set<Integer> levels = Survey.of(admin, Scope.ALL, BrokerClient::delayLevels).value().values().stream()
                .map(table -> levelOf(delay, table))
                .collect(Collectors.toSet());
        if (levels.size() != 1) {
            throw AdminException.rejected(
                    "the brokers' delay levels differ or cannot be read; give --delay a level number");
        }
        return message -> message.withDelayLevel(levels.iterator().next());
    }

    /** A broker would use its last level for a higher number, which was probably meant as seconds. */
    private static int requireLevel(int level, AdminClient admin) {
        for (DelayLevels table :
                Survey.of(admin, Scope.ALL, BrokerClient::delayLevels).value().values()) {
            if (level > table.count()) {
                throw AdminException.invalid("--delay: a number is a delay level, and the last one is " + table.count()
                        + "; for a duration, add a unit, such as " + level + "s");
            }
        }
        return level;
    }

    static UnaryOperator<Message> deliverAt(String text, AdminClient admin) {
        Instant time;
        try {
            // Other options read a duration as "ago".
            if (!text.matches("\\d{4}-.*|\\d{13,14}")) {
                throw new TypeConversionException(
                        "'" + Quoted.bounded(text)
                                + "' is not a time such as 2026-01-31T08:00:00Z or epoch milliseconds; for a duration, use --delay");
            }
            time = Times.instant(text, admin.clock());
        } catch (TypeConversionException malformed) {
            throw AdminException.invalid("--deliver-at: " + malformed.getMessage());
        }
        if (!new TimerAdmin(admin).allHaveTimers()) {
            throw AdminException.rejected(
                    "--deliver-at needs timers on all brokers, and some have none or cannot be reached; use --delay");
        }
        return message -> message.withDeliveryTime(time);
    }

    private static int levelOf(Duration delay, DelayLevels table) {
        List<Duration> delays =
                IntStream.rangeClosed(1, table.count()).mapToObj(table::delay).toList();
        if (!delays.contains(delay)) {
            throw AdminException.invalid("not all brokers have timers, so --delay must be one of "
                    + delays.stream()
                            .map(each -> Times.format(each.toSeconds()))
                            .toList());
        }
        return delays.indexOf(delay) + 1;
    }
}
