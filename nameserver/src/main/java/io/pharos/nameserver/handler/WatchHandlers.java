package io.pharos.nameserver.handler;

import io.pharos.nameserver.network.AddressAliases;
import io.pharos.nameserver.watch.RouteWatch;
import io.pharos.protocol.extension.UnwatchRoutes;
import io.pharos.protocol.extension.WatchRoutes;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.route.WatchList;
import io.pharos.remoting.Exchange;
import java.util.function.BooleanSupplier;

/** Handles the two route watch requests. Long watch lists are slow to process. */
final class WatchHandlers {
    private final RouteWatch watch;
    private final BooleanSupplier lacksQuorum;
    private final AddressAliases aliases;

    WatchHandlers(RouteWatch watch, BooleanSupplier lacksQuorum, AddressAliases aliases) {
        this.aliases = aliases;
        this.watch = watch;
        this.lacksQuorum = lacksQuorum;
    }

    Reply watch(WatchRoutes request, Exchange exchange) {
        WatchList list = WatchList.decode(request.body(), watch.maxTopics(), watch::tooManyTopics);
        ExtFields ext = lacksQuorum.getAsBoolean() ? ExtFields.of(WatchRoutes.NO_QUORUM, "true") : ExtFields.EMPTY;
        return Reply.ok(
                ext,
                watch.watch(
                        exchange.connection(),
                        list,
                        topic -> QueryHandlers.query(
                                topic,
                                request.acceptStandardJsonOnly(),
                                request.zoneMode(),
                                request.zoneName(),
                                exchange,
                                aliases.networkOf(exchange.connection()))));
    }

    Reply unwatch(UnwatchRoutes request, Exchange exchange) {
        if (request.body().hasRemaining()) {
            WatchList list = WatchList.decode(request.body(), watch.maxTopics(), watch::tooManyTopics);
            watch.unwatch(exchange.connection(), list.topics().keySet());
        } else {
            watch.unwatchAll(exchange.connection());
        }
        return Reply.OK;
    }
}
