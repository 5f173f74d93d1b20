package io.pharos.app.storage;

import io.pharos.admin.internal.storage.StorageAdmin;
import io.pharos.admin.internal.storage.StorageProblem;
import io.pharos.app.cli.Output;
import io.pharos.app.cli.Table;
import io.pharos.app.cli.Times;
import io.pharos.protocol.internal.storage.ReserveTime;
import io.pharos.protocol.internal.storage.StorageStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Formats the storage status as human-readable text. */
public final class StorageText {
    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB");

    private StorageText() {}

    /** Bytes with a binary unit, such as {@code 1.5GiB}. */
    public static String size(long bytes) {
        int unit = bytes < 1024 ? 0 : (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10;
        return unit == 0
                ? bytes + "B"
                : String.format(Locale.ROOT, "%.1f%s", bytes / Math.pow(1024, unit), UNITS.get(unit));
    }

    static void print(Output out, List<StorageAdmin.Status> all) {
        Table brokers = new Table(
                "BROKER", "RETENTION", "LOCAL", "DISK", "TIER", "UPLOAD-LAG", "ONLY-IN-TIER", "BACKUP", "URL");
        Table topics = new Table("BROKER", "TOPIC", "RETENTION", "MESSAGES", "LOCAL", "TIER", "ONLY-IN-TIER", "TYPE");
        for (StorageAdmin.Status status : all) {
            addBroker(brokers, status.broker(), status.storage());
            status.storage()
                    .topics()
                    .forEach(topic -> topics.row(
                            status.broker(),
                            topic.name(),
                            ReserveTime.format(topic.retentionHours()),
                            topic.messages(),
                            size(topic.localBytes()),
                            size(topic.tierBytes()),
                            topic.tierOnlyMessages(),
                            topic.batched()
                                    ? String.format(Locale.ROOT, "batch,%.1fx", topic.compression())
                                    : "ordinary"));
        }
        out.table(brokers);
        if (all.stream().anyMatch(status -> !status.storage().topics().isEmpty())) {
            out.line("");
            out.table(topics);
        }
        all.forEach(status -> notices(status.storage()).forEach(notice -> out.notice(status.broker() + ": " + notice)));
    }

    private static void addBroker(Table table, String broker, StorageStatus storage) {
        Optional<StorageStatus.Tier> tier = Optional.ofNullable(storage.tier());
        table.row(
                broker,
                ReserveTime.format(storage.retentionHours()),
                size(storage.localBytes()),
                storage.diskPercent() < 0 ? null : storage.diskPercent() + "%",
                tier.map(it -> size(it.storedBytes())).orElse(null),
                tier.map(it -> size(it.lagBytes()) + "/" + Times.format(it.lagMillis() / 1_000))
                        .orElse(null),
                tier.map(StorageStatus.Tier::tierOnlyMessages).orElse(null),
                tier.map(StorageText::backup).orElse(null),
                tier.map(StorageStatus.Tier::url).orElse(null));
    }

    private static String backup(StorageStatus.Tier tier) {
        if (!tier.backup()) {
            return "off";
        }
        return tier.backupMillis() == 0
                ? "pending"
                : Instant.ofEpochSecond(tier.backupMillis() / 1_000).toString();
    }

    private static List<String> notices(StorageStatus storage) {
        List<String> notices = new ArrayList<>();
        Stream.concat(
                        StorageProblem.of(storage).stream(),
                        storage.holds().stream().map(StorageProblem::of))
                .forEach(found -> notices.add(found.problem() + "; " + found.remedy()));
        storage.topics().stream()
                .filter(topic -> topic.inherited() && topic.retentionHours() == storage.retentionHours())
                .forEach(
                        topic -> notices.add(
                                "the reserve.time of " + topic.name()
                                        + " came from Apache RocketMQ and expires nothing; to apply it, use 'pharos topic update --retention'"));
        if (storage.topicCount() > storage.topics().size()) {
            notices.add("the largest " + storage.topics().size() + " of " + storage.topicCount()
                    + " topics are listed; see --limit");
        }
        return notices;
    }
}
