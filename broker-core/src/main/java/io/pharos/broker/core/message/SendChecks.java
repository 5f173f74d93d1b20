package io.pharos.broker.core.message;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;

/** The tests and the refusal that send stages share. */
public final class SendChecks {
    private SendChecks() {}

    public static boolean isRetry(TopicConfig topic) {
        return topic.name().startsWith(Names.RETRY);
    }

    public static RequestFailed illegal(String reason) {
        return new RequestFailed(ResponseCode.MESSAGE_ILLEGAL, "the message is illegal: " + reason);
    }
}
