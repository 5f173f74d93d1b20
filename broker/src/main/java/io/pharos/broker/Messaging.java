package io.pharos.broker;

import io.pharos.base.Clock;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.delay.WaitingRoom;
import io.pharos.broker.filter.internal.SqlFilters;
import io.pharos.broker.pull.PullRules;
import io.pharos.broker.pull.PullSettings;
import io.pharos.broker.pull.Pulling;
import io.pharos.broker.send.HostShares;
import io.pharos.broker.send.Retrying;
import io.pharos.broker.send.SendSettings;
import io.pharos.broker.send.Sending;
import io.pharos.broker.send.Writability;
import io.pharos.broker.stats.Statistics;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.function.IntSupplier;

/** The messages' way through the broker: in, out, and back again. */
record Messaging(
        Sending sending,
        Retrying retrying,
        Pulling pulling,
        GroupRules groups,
        SqlFilters filters,
        DeferredMessages deferred) {
    /** Topics that messages from one host may create: a tenth of what there may be. */
    private static final int MOST_TOPICS_OF_A_HOST = 25_000;

    private static final int MOST_WAITING_PULLS = 200_000;

    /**
     * Puts it together.
     *
     * @param maxMessageBytes longest body, asked for each time
     * @param noise bounds log lines that clients cause
     */
    static Messaging of(
            BrokerConfig config,
            BrokerFiles files,
            GroupRules groups,
            Service service,
            IntSupplier maxMessageBytes,
            LogLimiter noise) {
        SendSettings settings = sendSettings(config);
        String name = config.get(BrokerKeys.BROKER_NAME);
        Duration grace = Duration.ofSeconds(config.get(BrokerKeys.PERMISSION_GRACE_SECONDS));
        Writability writability = new Writability(
                name, service.permission()::enforced, topic -> files.topics().becameReadOnlyWithin(topic, grace));
        HostShares newTopics = new HostShares("topics", MOST_TOPICS_OF_A_HOST, "mqadmin updateTopic");
        Retrying retrying = new Retrying(
                files.store(), files.topics(), groups, writability, settings, service.statistics(), newTopics);
        Sending sending = new Sending(
                files.store(),
                files.topics(),
                writability,
                retrying,
                settings,
                new Sending.Surroundings(service.clock(), maxMessageBytes, service.statistics(), newTopics));
        SqlFilters filters = new SqlFilters(service.threads().filtering(), service.clock());
        PullSettings pulls = pullSettings(config);
        Pulling pulling = new Pulling(
                files.store(),
                new PullRules(name, service.permission()::isReadable, files.topics()::find, groups, pulls),
                new PulledOffsets(
                        files.offsets(),
                        service.clients().clients(),
                        service.clients().stuck(),
                        noise,
                        groups::exists),
                pulls,
                service.clock(),
                service.statistics(),
                service.threads().reading(),
                filters);
        DeferredMessages deferred =
                new DeferredMessages(config, files, service.clients().clients(), service.threads());
        sending.deferTo(deferred);
        Messaging messaging = new Messaging(sending, retrying, pulling, groups, filters, deferred);
        messaging.configure(config);
        return messaging;
    }

    /** Applies the keys that can change at run time. */
    void configure(BrokerConfig config) {
        sending.configure(sendSettings(config));
        deferred.configure(config);
        pulling.configure(pullSettings(config));
        filters.configure(config.get(BrokerKeys.ENABLE_PROPERTY_FILTER), config.get(BrokerKeys.FILTER_SUPPORT_RETRY));
    }

    private static SendSettings sendSettings(BrokerConfig config) {
        return new SendSettings(
                config.get(BrokerKeys.BROKER_CLUSTER_NAME),
                config.get(BrokerKeys.REGION_ID),
                config.get(BrokerKeys.TRACE_ON),
                config.host(),
                new WaitingRoom(StoreSetup.delays(config)));
    }

    private static PullSettings pullSettings(BrokerConfig config) {
        return new PullSettings(
                config.get(BrokerKeys.LONG_POLLING_ENABLE),
                config.get(BrokerKeys.SHORT_POLLING_TIME_MILLS),
                config.get(BrokerKeys.LITE_PULL_MESSAGE_ENABLE),
                MOST_WAITING_PULLS);
    }

    /** What holds for all requests about messages. */
    record Service(ServicePermission permission, Statistics statistics, ClientSetup clients, BrokerThreads threads) {
        Clock clock() {
            return threads.clock();
        }
    }
}
