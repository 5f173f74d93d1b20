package io.pharos.broker.catalog.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.pharos.broker.request.internal.CatalogConnection;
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
import io.pharos.protocol.internal.catalog.GetCatalogStatus.Removal;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.group.PurgeTopic;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.internal.quota.DeleteQuota;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.Exchange;
import io.pharos.store.StoreRefused;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The tables of a running broker. Changes go through the handlers of the operators' own requests, with all their checks. Thread-safe. */
final class BrokerTables implements Tables {
    /** The only field of a setting. */
    static final String VALUE = "value";

    private static final Logger LOG = LoggerFactory.getLogger(BrokerTables.class);
    private static final long TIMEOUT_SECONDS = 60;

    private final CatalogSources sources;
    private final Consumer<String> topicDeleted;
    private final long startedMillis;
    private final Set<Key> unserved = ConcurrentHashMap.newKeySet();

    BrokerTables(CatalogSources sources, Consumer<String> topicDeleted) {
        this.sources = sources;
        this.topicDeleted = topicDeleted;
        startedMillis = sources.context().clock().wallMillis();
    }

    /** Tracks the subjects that no client could use since the start. */
    void withhold(Set<Key> keys, boolean isStartup) {
        if (isStartup) {
            unserved.addAll(keys);
        }
        unserved.retainAll(keys);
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
    public void delete(Key key, long millis) {
        switch (key.kind()) {
            case CLUSTER, SETTING -> {}
            case USER -> serve(UserRequest.of(UserRequest.Kind.DELETE, key.name()));
            case QUOTA -> writeQuota(quotaOf(key), Map.of());
            case GROUP -> {
                deleteGroup(key.name());
                deleteTopic(Names.DEAD_LETTERS + key.name(), millis, unserved.contains(key));
            }
            case TOPIC -> deleteTopic(key.name(), millis, unserved.contains(key));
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

    /** A broker that could not know of the deletion may have acknowledged messages since. Those stay, and so does their topic. */
    private void deleteTopic(String topic, long millis, boolean isUnserved) {
        if (sources.topics().find(topic) == null) {
            return;
        }
        if (hasLaterMessages(topic, millis, isUnserved)) {
            purge(topic, millis);
            LOG.warn("deleted topic kept, because it has messages from after its deletion topic=[{}]", topic);
        } else {
            serve(new DeleteTopicInBroker(topic));
            topicDeleted.accept(topic);
        }
    }

    private boolean hasLaterMessages(String topic, long millis, boolean isUnserved) {
        // Without clients, only timers from before the deletion have added messages in this run.
        long servedUntil = isUnserved ? Math.max(startedMillis, millis + 1) : PurgeTopic.ALL;
        return !cuts(topic, servedUntil).equals(cuts(topic, millis + 1));
    }

    @Override
    public void purge(String topic, long millis) {
        if (sources.topics().find(topic) != null) {
            serve(new PurgeTopic(topic, millis + 1, false, List.of()));
        }
    }

    private static Key keyOf(Removal removal) {
        return new Key(removal.isGroup() ? CatalogKind.GROUP : CatalogKind.TOPIC, removal.name());
    }

    void repeat(Removal removal) {
        if (removal.isPurge()) {
            purge(removal.name(), removal.millis());
        } else {
            delete(keyOf(removal), removal.millis());
        }
    }

    /** What {@link #repeat} would do here; empty for nothing. */
    Optional<Removal> effectOf(Removal removal) {
        String name = removal.name();
        Key key = keyOf(removal);
        if (read(key) == null) {
            return Optional.empty();
        } else if (key.kind() == CatalogKind.GROUP
                || (!removal.isPurge() && !hasLaterMessages(name, removal.millis(), unserved.contains(key)))) {
            return Optional.of(removal);
        }
        return cuts(name, removal.millis() + 1).stream().allMatch(cut -> cut.from() == cut.to())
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
