package io.pharos.protocol.internal.view;

import io.pharos.protocol.broker.GetGroupConfig;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.network.Networks;

/** A {@link GetGroupConfig} that creates no group. For a missing one, it returns the settings that a consumer would create it with. */
public final class GroupPreview {
    /** Apache RocketMQ ignores it. */
    private static final String FIELD = "pharosPreview";

    private GroupPreview() {}

    public static Request of(String group) {
        return Networks.withField(new GetGroupConfig(group), FIELD, "true");
    }

    public static boolean isRequested(ExtFields header) {
        return header.get(FIELD) != null;
    }
}
