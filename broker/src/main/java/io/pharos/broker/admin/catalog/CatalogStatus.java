package io.pharos.broker.admin.catalog;

import io.pharos.protocol.internal.catalog.GetCatalogStatus.Conflict;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a round of the exchange has found out about this broker group. Immutable.
 *
 * @param withheld the subjects that have changed, and that this broker would serve wrongly
 * @param topicsToKeep those that must not expire, because a change that is not applied yet may lengthen their retention
 * @param problems why the group stays behind, with a line for each cause
 * @param conflicts the changes that wait for an operator
 */
record CatalogStatus(Set<Key> withheld, Set<String> topicsToKeep, List<String> problems, List<Conflict> conflicts) {
    static final CatalogStatus CURRENT = new CatalogStatus(Set.of(), Set.of(), List.of(), List.of());

    /**
     * What this group knows to have changed, and has not been offered.
     *
     * @param doubted the noted subjects whose change a member may have
     * @param recorded the subjects in the records of Pharos 1.2.0
     * @param obstacle why this broker cannot fetch from a member that runs; null if there is none
     */
    record Lacking(
            List<ChangeNotes.Missing> missing,
            List<Key> doubted,
            List<Key> recorded,
            @Nullable String obstacle) {

        private String line(Key key, String remedy) {
            return key + ": it has changed, and "
                    + (obstacle == null ? "no running broker group has the change; " + remedy : obstacle);
        }
    }

    /** {@code others} are the problems that concern no subject. */
    static CatalogStatus of(PendingEntries backlog, boolean mayApply, Lacking lacking, List<String> others) {
        Set<Key> keys = new HashSet<>(backlog.withheld(mayApply));
        List<Key> toKeep = backlog.retentions().collect(Collectors.toCollection(ArrayList::new));
        List<Conflict> conflicts = backlog.conflicts();
        List<String> lines =
                conflicts.stream().map(Conflict::describe).collect(Collectors.toCollection(ArrayList::new));
        lines.addAll(backlog.refusals());
        Set<Key> explained = new HashSet<>();
        for (ChangeNotes.Missing missing : lacking.missing) {
            if (!keys.contains(missing.user()) && explained.add(missing.user())) {
                lines.add(lacking.line(
                        missing.user(),
                        "start the group that has it, or repeat that "
                                + missing.change().command() + " command, or delete the user and create it again"));
            }
        }
        keys.addAll(explained);
        for (Key key : lacking.doubted) {
            if (!explained.contains(key)) {
                keys.add(key);
                toKeep.add(key);
                lines.add(lacking.line(key, "start the others, or remove those that are gone"));
            }
        }
        for (Key key : lacking.recorded) {
            toKeep.add(key);
            if (key.kind() == CatalogKind.USER) {
                keys.add(key);
                lines.add(key + ": it has changed, and the other broker groups are down or disagree on it;"
                        + " start them, or repeat that change");
            }
        }
        lines.addAll(others);
        return new CatalogStatus(
                Set.copyOf(keys),
                toKeep.stream()
                        .filter(key -> key.kind() == CatalogKind.TOPIC)
                        .map(Key::name)
                        .collect(Collectors.toUnmodifiableSet()),
                List.copyOf(lines),
                conflicts);
    }

    CatalogStatus withholding(Stream<Key> keys) {
        return new CatalogStatus(
                Stream.concat(withheld.stream(), keys).collect(Collectors.toUnmodifiableSet()),
                topicsToKeep,
                problems,
                conflicts);
    }
}
