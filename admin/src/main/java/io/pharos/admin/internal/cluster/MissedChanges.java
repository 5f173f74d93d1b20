package io.pharos.admin.internal.cluster;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.protocol.internal.roster.Subject;
import io.pharos.protocol.namesrv.DeleteKvConfig;
import io.pharos.protocol.namesrv.PutKvConfig;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the name servers have recorded for a broker group that is away. Each has its own records, and all of them count.
 *
 * @param tables by name server
 */
public record MissedChanges(AdminClient client, String broker, Map<String, Map<String, String>> tables) {
    /** The master's start time when the drain ended, and the keys of what differed from the other groups then. */
    private static final String DRAINED = "drained";

    /** Throws if a name server has stopped responding since the members were read. */
    public static MissedChanges read(Roster members, String broker) {
        AdminClient client = members.client();
        return new MissedChanges(
                client,
                broker,
                client.map(
                        members.views().keySet(),
                        address -> new KvAdmin(client).table(address, Subject.namespace(broker))));
    }

    private Stream<String> values(String key) {
        return tables.values().stream().flatMap(table -> Stream.ofNullable(table.get(key)));
    }

    private Stream<String> keys() {
        return tables.values().stream().flatMap(table -> table.keySet().stream());
    }

    /** The time of the subject's latest change; empty if the group has missed none. */
    public Optional<Long> timeOf(Subject subject) {
        return values(subject.key())
                .filter(text -> text.matches("\\d{1,18}"))
                .map(Long::valueOf)
                .max(Long::compare);
    }

    public boolean contains(Subject subject) {
        return timeOf(subject).isPresent();
    }

    public boolean isEmpty() {
        return keys().allMatch(DRAINED::equals);
    }

    public boolean isIncomplete() {
        return values(Subject.INCOMPLETE).findAny().isPresent();
    }

    boolean hasRemovals() {
        return keys().anyMatch(MissedChanges::isRemoval);
    }

    private static boolean isRemoval(String key) {
        return key.equals(Subject.INCOMPLETE)
                || Stream.of(Subject.Type.values())
                        .map(type -> type.of(""))
                        .anyMatch(prefix -> prefix.isRemoval() && key.startsWith(prefix.key()));
    }

    /** Whether another subject was recorded since an earlier reading. */
    public boolean hasMoreThan(MissedChanges earlier) {
        return !earlier.keys().collect(Collectors.toSet()).containsAll(keys().toList());
    }

    /** The end of a drain. {@code differences} are the keys of the subjects in which the group differed on purpose. */
    public record Drained(String bootMillis, Set<String> differences) {}

    public Optional<Drained> drained() {
        return values(DRAINED)
                .max(Comparator.naturalOrder())
                .map(text -> List.of(text.split(" ", -1)))
                .map(words -> new Drained(words.get(0), Set.copyOf(words.subList(1, words.size()))));
    }

    public void putDrained(Drained drained) {
        write((address, table) -> put(
                address,
                DRAINED,
                Stream.concat(
                                Stream.of(drained.bootMillis),
                                drained.differences.stream().sorted())
                        .collect(Collectors.joining(" "))));
    }

    void markIncomplete() {
        write((address, table) -> put(address, Subject.INCOMPLETE, "0"));
    }

    void add(Map<Subject, Long> changes) {
        write((address, table) -> changes.forEach((subject, millis) -> {
            boolean fits = table.size() < Subject.MAX_RECORDS || table.containsKey(subject.key());
            put(
                    address,
                    fits ? subject.key() : Subject.INCOMPLETE,
                    Long.toString(Math.max(millis, timeOf(subject).orElse(0L))));
        }));
    }

    /** Deletes the records of changes that were read. */
    public void clearChanges() {
        clear(key -> !key.equals(DRAINED));
    }

    /** For a running member, these are left over from an earlier absence. */
    public void clearRemovals() {
        clear(MissedChanges::isRemoval);
    }

    public void clearDrained() {
        clear(DRAINED::equals);
    }

    private void clear(Predicate<String> keys) {
        write((address, table) -> table.keySet().stream()
                .filter(keys)
                .forEach(key -> client.call(address, new DeleteKvConfig(Subject.namespace(broker), key))));
    }

    private void put(String address, String key, String value) {
        client.call(address, new PutKvConfig(Subject.namespace(broker), key, value));
    }

    private void write(BiConsumer<String, Map<String, String>> change) {
        ChangeExecutor.require(ChangePlan.onServers(
                client,
                tables.keySet(),
                address -> Step.of(() -> {
                    change.accept(address, requireNonNull(tables.get(address)));
                    return "";
                })));
    }
}
