package io.pharos.broker.admin.handler;

import static io.pharos.remoting.Handler.answering;

import io.pharos.broker.config.BrokerKeys;
import io.pharos.protocol.broker.GetBrokerConfig;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.route.DataVersion;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.RequestTable;
import io.pharos.server.access.Who;
import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.ConfigStore;
import io.pharos.server.config.ServerKeys;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Shows and updates the configuration. The {@link ConfigStore} notifies the components that must apply a change. */
final class ConfigHandlers {
    /** Applies an update, as {@link ConfigStore#update} does. */
    interface Updater {
        void update(String properties, Who caller, Map<String, ConfigKey<?>> aliases);
    }

    private final ConfigStore<?> config;
    private final Updater updater;
    private final Supplier<CompletionStage<@Nullable Void>> registered;

    /**
     * Creates the handlers.
     *
     * @param updater applies an update to the replicas of the group
     * @param registered completes when the name servers have all changes so far; the response to an update waits for it
     */
    ConfigHandlers(ConfigStore<?> config, Updater updater, Supplier<CompletionStage<@Nullable Void>> registered) {
        this.config = config;
        this.updater = updater;
        this.registered = registered;
    }

    /**
     * Registers the handlers.
     *
     * @param admin runs the requests that block on disk I/O
     */
    void enter(RequestTable.Builder table, Executor admin) {
        table.on(admin, GetBrokerConfig.SPEC, answering((request, on) -> show()))
                .on(admin, UpdateBrokerConfig.SPEC, this::update);
    }

    private Reply show() {
        DataVersion version = new DataVersion(0, 0, config.updates());
        byte[] lines = config.current().printed().getBytes(StandardCharsets.UTF_8);
        return Reply.ok(new GetBrokerConfig.Answer(version).toExt(), lines);
    }

    private CompletionStage<Reply> update(UpdateBrokerConfig request, Exchange exchange) {
        // Apache RocketMQ advertises an updated listenPort without rebinding, and container set-ups rely on that.
        updater.update(
                StandardCharsets.UTF_8.decode(request.body().duplicate()).toString(),
                Who.of(exchange),
                Map.of(ServerKeys.LISTEN_PORT.name(), BrokerKeys.ADVERTISED_PORT));
        return registered.get().thenApply(done -> Reply.OK);
    }
}
