package io.pharos.broker.admin.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.pharos.broker.core.request.CatalogConnection;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.DeleteGroup;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.UserRequest;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.GetCatalogStatus.Removal;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.group.PurgeTopic;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.internal.quota.DeleteQuota;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.protocol.internal.storage.ReserveTime;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Exchange;
import io.pharos.store.MessageStore;
import io.pharos.store.StoreRefused;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The tables of a running broker. Changes go through the handlers of the operators' own requests, with all their checks. Thread-safe. */
final class BrokerTables implements Tables {
    /** The only field of a setting. */
    static final String VALUE = "value";

    /** The setting for the retention of all topics that have none of their own. */
    static final String RESERVED_HOURS = "fileReservedTime";

    private static final long TIMEOUT_SECONDS = 60;

    private final CatalogSources sources;
    private final Consumer<String> topicDeleted;

    BrokerTables(CatalogSources sources, Consumer<String> topicDeleted) {
        this.sources = sources;
        this.topicDeleted = topicDeleted;
    }

    static Key keyOf(QuotaSubject quota) {
        return new Key(CatalogKind.QUOTA, quota.kind().key() + " " + quota.name());
    }

    static QuotaSubject quotaOf(Key key) {
        String[] words = key.name().split(" ", 2);
        return new QuotaSubject(QuotaSubject.Kind.of(words[0]), words[1]);
    }

    /** All subjects that exist. */
    Stream<Key> keys() {
        return Stream.of(
                        sources.users().names().map(name -> new Key(CatalogKind.USER, name)),
                        settings().keySet().stream().map(name -> new Key(CatalogKind.SETTING, name)),
                        sources.quotas().all().stream().map(quota -> keyOf(quota.subject())),
                        sources.groups().all().keySet().stream().map(name -> new Key(CatalogKind.GROUP, name)),
                        sources.topics().all().keySet().stream().map(name -> new Key(CatalogKind.TOPIC, name)))
                .flatMap(keys -> keys);
    }

    private Map<String, String> settings() {
        return parseSettings(sources.context().config().store().current().printed());
    }

    static Map<String, String> parseSettings(String text) {
        Properties lines = new Properties();
        try {
            lines.load(new StringReader(text));
        } catch (IOException | IllegalArgumentException malformed) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR, "the settings are not in the format of a properties file");
        }
        return lines.stringPropertyNames().stream().collect(Collectors.toMap(name -> name, lines::getProperty));
    }

    @Override
    public @Nullable Map<String, String> read(Key key) {
        String name = key.name();
        return switch (key.kind()) {
            case CLUSTER -> null;
            case USER -> sources.users().read(name);
            case SETTING -> Map.of(VALUE, settings().getOrDefault(name, ""));
            case QUOTA ->
                Stream.ofNullable(sources.quotas().find(quotaOf(key)))
                        .flatMap(quota -> quota.limits().entrySet().stream())
                        .collect(Collectors.toMap(
                                limit -> limit.getKey().key(),
                                limit -> limit.getValue().toString()));
            case GROUP ->
                Optional.ofNullable(sources.groups().find(name))
                        .map(ConfigFields::of)
                        .orElse(null);
            case TOPIC ->
                Optional.ofNullable(sources.topics().find(name))
                        .map(ConfigFields::of)
                        .orElse(null);
        };
    }

    @Override
    public @Nullable Map<String, String> export(Key key) {
        return key.kind() == CatalogKind.USER ? sources.users().export(key.name()) : read(key);
    }

    @Override
    public void write(Key key, Map<String, String> fields) {
        switch (key.kind()) {
            case CLUSTER -> {}
            case USER -> sources.users().write(key.name(), fields);
            case SETTING ->
                serve(new UpdateBrokerConfig(UTF_8.encode(key.name() + "="
                        + fields.getOrDefault(VALUE, "").replace("\\", "\\\\").replace("\n", "\\n"))));
            case QUOTA -> writeQuota(quotaOf(key), fields);
            case GROUP, TOPIC -> serve(ConfigFields.request(key, requireNonNullElse(read(key), Map.of()), fields));
        }
    }

    private void writeQuota(QuotaSubject subject, Map<String, String> fields) {
        Map<Limit, Long> limits = fields.entrySet().stream()
                .collect(Collectors.toMap(field -> Limit.of(field.getKey()), field -> Long.valueOf(field.getValue())));
        if (!limits.isEmpty()) {
            serve(new SetQuota(new Quota(subject, limits)));
        }
        Quota stored = sources.quotas().find(subject);
        if (stored != null && !stored.limits().equals(limits)) {
            serve(new DeleteQuota(
                    subject, stored.without(limits.keySet()).limits().keySet()));
        }
    }

    @Override
    public void delete(Key key) {
        switch (key.kind()) {
            case CLUSTER, SETTING -> {}
            case USER -> serve(UserRequest.of(UserRequest.Kind.DELETE, key.name()));
            case QUOTA -> writeQuota(quotaOf(key), Map.of());
            case GROUP -> {
                deleteGroup(key.name());
                deleteTopic(Names.DEAD_LETTERS + key.name());
            }
            case TOPIC -> deleteTopic(key.name());
        }
    }

    /** A lane first hands its messages back, and its deletion is refused until it has. */
    private void deleteGroup(String name) {
        GroupConfig group = sources.groups().find(name);
        if (group != null && LaneSettings.of(group) != null) {
            serve(new CreateGroup(group.withAttributes(Map.of("+" + LaneSettings.CLOSED, "true"))));
        }
        serve(new DeleteGroup(name, true));
    }

    private void deleteTopic(String topic) {
        if (sources.topics().find(topic) != null) {
            serve(new DeleteTopicInBroker(topic));
            topicDeleted.accept(topic);
        }
    }

    @Override
    public long messages(Key key) {
        String topic = key.kind() == CatalogKind.GROUP ? Names.DEAD_LETTERS + key.name() : key.name();
        return sources.topics().find(topic) == null ? 0 : count(cuts(topic, PurgeTopic.ALL).stream());
    }

    @Override
    public long messagesLostBy(String topic, String field, @Nullable String value) {
        TopicConfig config = sources.topics().find(topic);
        if (config == null) {
            return 0;
        } else if (field.equals(ChangeTag.READ_QUEUES)) {
            return count(cuts(topic, PurgeTopic.ALL).stream()
                    .limit(config.readQueues())
                    .skip(value == null ? config.readQueues() : Integer.parseInt(value)));
        }
        long hours = effectiveHours(Losses.hoursOf(value));
        long cutoff = sources.context().clock().wallMillis() - ReserveTime.toMillis(hours);
        return hours >= effectiveHours(ReserveTime.hoursOf(config)) || cutoff <= 0
                ? 0
                : count(cuts(topic, cutoff).stream());
    }

    private long effectiveHours(long hours) {
        return hours == ReserveTime.DEFAULT ? Losses.hoursOf(settings().get(RESERVED_HOURS)) : hours;
    }

    private static long count(Stream<PurgeTopic.Cut> cuts) {
        return cuts.mapToLong(cut -> cut.to() - cut.from()).sum();
    }

    @Override
    public boolean hasMessages() {
        return sources.topics().all().keySet().stream()
                .anyMatch(topic -> !sources.topics().isSystem(topic) && hasMessagesFrom(topic, 0));
    }

    /** Whether a topic has a message at or after an offset of the commit log. One that cannot be read counts as such. */
    boolean hasMessagesFrom(String topic, long physicalOffset) {
        MessageStore store = sources.storage().store();
        try {
            for (int queueId = 0; queueId < store.queueIdLimit(topic); queueId++) {
                long end = store.maxOffset(topic, queueId);
                if (end > store.minOffset(topic, queueId)
                        && store.entries(topic, queueId, end - 1, 1).stream()
                                .anyMatch(last -> last.physicalOffset() >= physicalOffset)) {
                    return true;
                }
            }
            return false;
        } catch (IOException unreadable) {
            return true;
        }
    }

    @Override
    public void purge(String topic, long millis) {
        if (sources.topics().find(topic) != null) {
            serve(new PurgeTopic(topic, millis + 1, false, List.of()));
        }
    }

    static Key keyOf(Removal removal) {
        return new Key(removal.isGroup() ? CatalogKind.GROUP : CatalogKind.TOPIC, removal.name());
    }

    /** Repeats a removal that Pharos 1.2.0 has recorded. */
    void repeat(Removal recorded) {
        effectOf(recorded).ifPresent(removal -> {
            if (removal.isPurge()) {
                purge(removal.name(), removal.millis());
            } else {
                delete(keyOf(removal));
            }
        });
    }

    /** What {@link #repeat} would do; empty for nothing. Such a record has only a time, and may have outlasted its topic. */
    Optional<Removal> effectOf(Removal removal) {
        String name = removal.name();
        if (read(keyOf(removal)) == null) {
            return Optional.empty();
        } else if (removal.isGroup()) {
            return Optional.of(removal);
        }
        List<PurgeTopic.Cut> earlier = cuts(name, removal.millis() + 1);
        if (!removal.isPurge() && earlier.equals(cuts(name, PurgeTopic.ALL))) {
            return Optional.of(removal);
        }
        return count(earlier.stream()) == 0
                ? Optional.empty()
                : Optional.of(new Removal(false, name, true, removal.millis()));
    }

    private List<PurgeTopic.Cut> cuts(String topic, long beforeMillis) {
        return PurgeTopic.decodeCuts(
                serve(new PurgeTopic(topic, beforeMillis, true, List.of())).body());
    }

    private Reply serve(Request request) {
        return serve(request, CatalogConnection.exchangeFor(request.spec()));
    }

    /** Waits for the response, and throws {@link RequestFailed} unless it is a success. */
    Reply serve(Request request, Exchange exchange) {
        try {
            Reply reply = sources.handlers()
                    .handle(request, exchange)
                    .toCompletableFuture()
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (reply.code() != ResponseCode.SUCCESS) {
                throw new RequestFailed(reply.code(), String.valueOf(reply.remark()));
            }
            return reply;
        } catch (ExecutionException | TimeoutException | StoreRefused failure) {
            throw failure.getCause() instanceof RequestFailed refused
                    ? refused
                    : new RequestFailed(ResponseCode.SERVICE_NOT_AVAILABLE, "change not confirmed: " + failure);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new RequestFailed(ResponseCode.SERVICE_NOT_AVAILABLE, "the broker is stopping");
        }
    }
}
