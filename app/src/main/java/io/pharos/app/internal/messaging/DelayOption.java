package io.pharos.app.internal.messaging;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Discovery;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.app.internal.cli.Times;
import io.pharos.protocol.message.DelayLevels;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.TypeConversionException;

/** Turns {@code --delay} into a delay level that has the same meaning on every broker. */
final class DelayOption {
    private DelayOption() {}

    static int level(String text, AdminClient admin) {
        if (text.matches("\\d{1,3}")) {
            return Integer.parseInt(text);
        }
        Duration delay;
        try {
            delay = Times.duration(text);
        } catch (TypeConversionException malformed) {
            throw AdminException.invalid("--delay: " + malformed.getMessage());
        }
        Set<Integer> levels = new Discovery(admin)
                .query(Scope.ALL, BrokerClient::delayLevels).value().values().stream()
                        .map(table -> levelOf(delay, table))
                        .collect(Collectors.toSet());
        if (levels.size() != 1) {
            throw AdminException.rejected(
                    "the brokers' delay levels differ or cannot be read; give --delay a level number");
        }
        return levels.iterator().next();
    }

    private static int levelOf(Duration delay, DelayLevels table) {
        List<Duration> delays =
                IntStream.rangeClosed(1, table.count()).mapToObj(table::delay).toList();
        if (!delays.contains(delay)) {
            throw AdminException.invalid("--delay must be one of "
                    + delays.stream()
                            .map(each -> Times.format(each.toSeconds()))
                            .toList());
        }
        return delays.indexOf(delay) + 1;
    }
}
