package io.pharos.console.api;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.group.GroupAdmin.Summary;
import io.pharos.admin.internal.group.GroupSelection;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.console.http.Input;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Responds with a page of the consumer groups. */
record GroupList(ClusterReads snapshots, Supplier<GroupFacts> latestFacts) {
    private enum Sort {
        NAME(GroupSelection.Sort.NAME),
        LAG(GroupSelection.Sort.LAG),
        AGE(GroupSelection.Sort.AGE),
        STATE(GroupSelection.Sort.STATE),
        MEMBERS(GroupSelection.Sort.NAME),
        LETTERS(GroupSelection.Sort.NAME);

        final GroupSelection.Sort first;

        Sort(GroupSelection.Sort first) {
            this.first = first;
        }
    }

    Object read(Input input) {
        boolean all = input.allow("q", "all", "offset", "limit", "sort", "reverse", "state", "minLag", "minAgeSeconds")
                .flag("all");
        Sort sort = requireNonNullElse(input.choice("sort", Sort.class), Sort.NAME);
        GroupSelection selection = new GroupSelection(
                sort.first,
                input.choice("state", GroupSelection.State.class),
                requireNonNullElse(input.offset("minLag"), 0L),
                Duration.ofSeconds(input.integer("minAgeSeconds", 0, Integer.MAX_VALUE, 0)));
        GroupFacts facts = latestFacts.get();
        if (sort != Sort.NAME || input.flag("reverse") || !selection.equals(GroupSelection.ALL)) {
            Partial<List<Summary>> groups = (all ? snapshots.allGroups : snapshots.userGroups).get();
            List<Summary> sorted = ordering(facts).apply(input, select(selection, groups.value(), facts));
            Listing<Summary> listing = Listing.of(input, sorted, Summary::name);
            return listing.report("groups", rows(groups.map(found -> listing.page()), facts));
        }
        Partial<List<String>> names = snapshots.groupNames.get();
        Listing<String> listing = Listing.of(
                input,
                names.value().stream()
                        .filter(name -> all || !ResourceNames.isSystemGroup(name))
                        .toList(),
                name -> name);
        // Members and lag cost requests for each group, so only those of this page are read.
        return listing.report(
                "groups", rows(snapshots.groups(Set.copyOf(listing.page())).plus(names.failures()), facts));
    }

    private static Ordering<Summary> ordering(GroupFacts facts) {
        return new Ordering<Summary>()
                .asGiven("name")
                .asGiven("lag")
                .asGiven("age")
                .asGiven("state")
                .byNumber("members", Summary::members)
                .byNumber("letters", group -> facts.letters(group.name()).pending());
    }

    /** A group that makes dead letters or will lose messages needs attention, as one with a finding does. */
    private static List<Summary> select(GroupSelection selection, List<Summary> groups, GroupFacts facts) {
        Map<String, Summary> byName = groups.stream().collect(Collectors.toMap(Summary::name, Function.identity()));
        List<Summary> judged = groups.stream()
                .map(group -> new Summary(
                        group.name(),
                        group.members(),
                        group.lag(),
                        group.findings() + (facts.needsAttention(group.name()) ? 1 : 0),
                        group.topics(),
                        group.paused(),
                        group.ageMillis()))
                .toList();
        return selection.apply(judged).stream()
                .map(group -> requireNonNull(byName.get(group.name())))
                .toList();
    }

    private static Partial<?> rows(Partial<List<Summary>> page, GroupFacts facts) {
        return page.map(groups ->
                groups.stream().map(group -> facts.addTo(group, group.name())).toList());
    }
}
