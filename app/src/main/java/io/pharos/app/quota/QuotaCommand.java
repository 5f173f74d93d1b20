package io.pharos.app.quota;

import io.pharos.admin.internal.quota.QuotaAdmin;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.CommandGroup;
import io.pharos.app.cli.ScopeOptions;
import io.pharos.app.cli.Table;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code pharos quota}. */
@Command(
        name = "quota",
        description = "Sets, lists and deletes the quotas of users, topics and consumer groups.",
        subcommands = {QuotaCommand.SetLimits.class, QuotaCommand.ListAll.class, QuotaCommand.Delete.class})
public final class QuotaCommand extends CommandGroup {
    /** Exactly one of the options is given. */
    static final class SubjectOptions {
        @Option(names = "--user", paramLabel = "USER", description = "The quota of this user.")
        private @Nullable String user;

        @Option(names = "--topic", paramLabel = "TOPIC", description = "The quota of this topic.")
        private @Nullable String topic;

        @Option(names = "--group", paramLabel = "GROUP", description = "The quota of this consumer group.")
        private @Nullable String group;

        @Option(names = "--default", description = "The quota of each user without a value of its own.")
        private boolean everyUser;

        QuotaSubject get() {
            return QuotaAdmin.validated(() -> everyUser
                    ? QuotaSubject.DEFAULT_USER
                    : topic != null
                            ? QuotaSubject.topic(topic)
                            : group != null ? QuotaSubject.group(group) : QuotaSubject.user(String.valueOf(user)));
        }
    }

    /** A whole number with an optional unit, or {@code unlimited}. */
    static final class Amount implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            try {
                return QuotaAdmin.parseAmount(text);
            } catch (AdminException invalid) {
                throw new TypeConversionException(invalid.getMessage());
            }
        }
    }

    @Command(
            name = "set",
            description =
                    "Sets limits on each broker group, and keeps the others. N is a number such as 1000 or 10MiB, or unlimited.")
    static final class SetLimits extends ClientCommand {
        private final Map<Limit, Long> limits = new EnumMap<>(Limit.class);

        @ArgGroup(multiplicity = "1")
        private SubjectOptions subject = new SubjectOptions();

        @Mixin
        private ScopeOptions scope = new ScopeOptions();

        @Option(
                names = "--messages-in",
                paramLabel = "N",
                converter = Amount.class,
                description = "Messages sent per second.")
        void messagesIn(long value) {
            limits.put(Limit.MESSAGES_IN, value);
        }

        @Option(
                names = "--bytes-in",
                paramLabel = "N",
                converter = Amount.class,
                description = "Bytes sent per second.")
        void bytesIn(long value) {
            limits.put(Limit.BYTES_IN, value);
        }

        @Option(
                names = "--messages-out",
                paramLabel = "N",
                converter = Amount.class,
                description = "Messages received per second.")
        void messagesOut(long value) {
            limits.put(Limit.MESSAGES_OUT, value);
        }

        @Option(
                names = "--bytes-out",
                paramLabel = "N",
                converter = Amount.class,
                description = "Bytes received per second.")
        void bytesOut(long value) {
            limits.put(Limit.BYTES_OUT, value);
        }

        @Option(
                names = "--cold-bytes-out",
                paramLabel = "N",
                converter = Amount.class,
                description = "Bytes per second that a consumer group reads from the disk or tiered storage.")
        void coldBytesOut(long value) {
            limits.put(Limit.COLD_BYTES_OUT, value);
        }

        @Option(
                names = "--connections",
                paramLabel = "N",
                converter = Amount.class,
                description = "Connections of a user.")
        void connections(long value) {
            limits.put(Limit.CONNECTIONS, value);
        }

        @Option(
                names = "--topics",
                paramLabel = "N",
                converter = Amount.class,
                description = "Topics that a user may create.")
        void topics(long value) {
            limits.put(Limit.TOPICS, value);
        }

        @Option(
                names = "--groups",
                paramLabel = "N",
                converter = Amount.class,
                description = "Consumer groups that a user may create.")
        void groups(long value) {
            limits.put(Limit.GROUPS, value);
        }

        @Override
        protected int run() {
            Quota quota = QuotaAdmin.validated(() -> new Quota(subject.get(), limits));
            return output().outcomes(new QuotaAdmin(admin()).set(scope.get(), quota));
        }
    }

    @Command(name = "list", description = "Lists the quotas.")
    static final class ListAll extends ClientCommand {
        @Mixin
        private ScopeOptions scope = new ScopeOptions();

        @Override
        protected int run() {
            return output().report("quotas", new QuotaAdmin(admin()).list(scope.get()), all -> {
                Table table = new Table(
                        "KIND",
                        "NAME",
                        "MSG IN/S",
                        "BYTES IN/S",
                        "MSG OUT/S",
                        "BYTES OUT/S",
                        "CONNECTIONS",
                        "TOPICS",
                        "GROUPS",
                        "BROKERS",
                        "COLD BYTES/S");
                for (QuotaAdmin.Entry entry : all) {
                    List<String> cells = new ArrayList<>(List.of(entry.kind(), entry.name()));
                    Limit.allOf(QuotaSubject.Kind.USER)
                            .forEach(limit -> cells.add(text(entry.limits().get(limit.key()))));
                    cells.add(String.join(",", entry.brokers()));
                    // Last, so that the columns of earlier releases keep their positions.
                    cells.add(text(entry.limits().get(Limit.COLD_BYTES_OUT.key())));
                    table.row(cells.toArray());
                }
                output().table(table);
            });
        }

        private static String text(@Nullable Long value) {
            return value == null ? "-" : value == Limit.UNLIMITED ? "unlimited" : value.toString();
        }
    }

    @Command(name = "delete", description = "Deletes a quota, or some of its limits.")
    static final class Delete extends ClientCommand {
        @ArgGroup(multiplicity = "1")
        private SubjectOptions subject = new SubjectOptions();

        @Option(
                names = "--limit",
                paramLabel = "LIMIT",
                description = "Only this limit, such as messages-in. Repeatable.")
        private List<String> names = new ArrayList<>();

        @Mixin
        private ScopeOptions scope = new ScopeOptions();

        @Override
        protected int run() {
            Set<Limit> limits = names.stream().map(this::limit).collect(Collectors.toSet());
            return output().outcomes(new QuotaAdmin(admin()).delete(scope.get(), subject.get(), limits));
        }

        private Limit limit(String name) {
            return Stream.of(Limit.values())
                    .filter(limit -> limit.key().equalsIgnoreCase(name.replace("-", "")))
                    .findFirst()
                    .orElseThrow(() -> usage("unknown limit [" + Quoted.bounded(name)
                            + "]; use the name of an option of 'pharos quota set', such as messages-in"));
        }
    }
}
