package io.pharos.app.apply;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.group.LaneAdmin;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.internal.options.Conflict;
import io.pharos.protocol.internal.options.GroupDraft;
import io.pharos.protocol.internal.options.LanePromotion;
import io.pharos.protocol.internal.options.Option;
import io.pharos.protocol.internal.pause.GroupPause;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Plans the changes of one broker's consumer groups, in an order in which the broker accepts each of them. */
final class GroupPlanner {
    private final DeclarableState broker;
    private final List<Update> updates = new ArrayList<>();

    /** {@code existing} is null for a new group. */
    private record Update(YamlValue source, @Nullable GroupConfig existing, GroupConfig request, GroupConfig after) {
        String detail() {
            return Change.difference(
                            existing == null ? Map.of() : GroupSettings.describe(existing),
                            GroupSettings.describe(after))
                    + (after.retryMaxTimes() < 0 && (existing == null || existing.retryMaxTimes() >= 0)
                            ? " (warning: with a negative maxRetries, each first failure makes a dead letter; the default is 16)"
                            : "");
        }
    }

    GroupPlanner(DeclarableState broker) {
        this.broker = broker;
    }

    void add(String name, ClusterFile.Placed<GroupSettings> wanted) {
        GroupConfig existing = broker.groups().get(name);
        GroupConfig before = existing == null ? GroupConfig.of(name) : existing;
        GroupSettings settings = wanted.on(broker.name());
        GroupConfig request = wanted.source()
                .checked(() -> settings.applyTo(before)
                        .withAttributes(
                                BrokerClient.attributeEdits(before.attributes(), attributesAfter(settings, before))));
        Update update = new Update(
                wanted.source(), existing, request, wanted.source().checked(() -> request.following(before)));
        if (!update.detail().isEmpty()) {
            updates.add(update);
        }
    }

    /** A file that does not mention a pause keeps it, also the inherited one of a lane that becomes an ordinary group. */
    private Map<String, String> attributesAfter(GroupSettings settings, GroupConfig before) {
        Map<String, String> after = settings.attributesAfter(before);
        return !after.containsKey(LaneSettings.OF) && GroupPause.appliesTo(before.name(), broker.groups()::get)
                ? settings.attributesAfter(before.withAttributes(GroupPause.with(before.attributes(), true)))
                : after;
    }

    /** The groups that the broker has or gets. */
    Stream<GroupConfig> groups() {
        return Stream.concat(broker.groups().values().stream(), updates.stream().map(Update::after));
    }

    /** A change that conflicts with another group waits for that group's change. Throws if no order works. */
    List<Change> plan(List<GroupConfig> cluster) {
        GroupDraft draft = new GroupDraft(broker.groups(), ResourceNames::isSystemGroup);
        List<Change> changes = new ArrayList<>();
        for (List<Update> left = updates; !left.isEmpty(); ) {
            List<Update> postponed = new ArrayList<>();
            for (Update update : left) {
                if (draft.problemOf(update.after).isPresent()) {
                    postponed.add(update);
                } else {
                    check(update, cluster);
                    draft.put(update.after);
                    changes.add(changeOf(update));
                }
            }
            if (postponed.size() == left.size()) {
                throw left.get(0)
                        .source
                        .invalid(draft.problemOf(left.get(0).after).orElseThrow());
            }
            left = postponed;
        }
        return changes;
    }

    private void check(Update update, List<GroupConfig> cluster) {
        GroupDraft.misspelledBase(update.after, cluster)
                .or(() -> conflictWithTopics(update))
                .ifPresent(problem -> {
                    throw update.source.invalid(problem);
                });
        LaneAdmin.requireSupport(List.of(broker.broker()), update.after.attributes());
    }

    private Optional<String> conflictWithTopics(Update update) {
        String name = update.after.name();
        if (update.existing == null
                || Conflict.between(Option.of(update.after), Option.PRIORITIES).isEmpty()) {
            return Optional.empty();
        }
        return broker.broker().lag(name, null).orElse(List.of()).stream()
                .flatMap(queue -> Stream.ofNullable(broker.topics().get(queue.topic())))
                .flatMap(topic -> Conflict.inTopic(update.after, topic).stream()
                        .map(conflict -> "group [" + name + "] in topic [" + topic.name() + "]: " + conflict.text()))
                .findFirst();
    }

    private Change changeOf(Update update) {
        boolean endsLane = LaneSettings.leavesBase(update.existing, update.after);
        CreateGroup request = new CreateGroup(update.request);
        return new Change(
                update.existing == null ? Change.Kind.CREATE : Change.Kind.UPDATE,
                new FileItem(CatalogKind.GROUP, update.after.name()),
                broker.name(),
                update.detail(),
                false,
                () -> LaneAdmin.whileHandingBack(
                        broker.broker(),
                        endsLane,
                        () -> broker.broker()
                                .call(
                                        endsLane
                                                ? Networks.withField(request, LanePromotion.EXACT_FIELD, "true")
                                                : request)));
    }
}
