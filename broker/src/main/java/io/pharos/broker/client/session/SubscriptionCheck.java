package io.pharos.broker.client.session;

import io.pharos.base.Clock;
import io.pharos.broker.client.filter.SqlFilters;
import io.pharos.protocol.broker.CheckClientConfig;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles CHECK_CLIENT_CONFIG, by which a starting consumer validates its filter. */
final class SubscriptionCheck {
    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionCheck.class);

    private final SqlFilters filters;
    private final LogLimiter warnings;

    SubscriptionCheck(SqlFilters filters, Clock clock) {
        this.filters = filters;
        warnings = new LogLimiter(clock, "filters with ignored text", Duration.ofSeconds(10), 5);
    }

    /** The remark of a success warns of ignored text. */
    Reply check(CheckClientConfig request, Exchange exchange) {
        Subscription subscription = request.subscription();
        if (subscription == null || subscription.isByTags()) {
            return Reply.OK;
        }
        filters.checkSupported(subscription.expressionType());
        String warning = filters.get(subscription.expression()).warning();
        if (warning != null && warnings.allows()) {
            LOG.warn(
                    "filter has ignored text group=[{}] peer=[{}] reason=[{}]",
                    Quoted.bounded(String.valueOf(request.group())),
                    exchange.connection().peer(),
                    warning);
        }
        return new Reply(ResponseCode.SUCCESS, warning, ExtFields.EMPTY, Command.NO_BODY);
    }
}
