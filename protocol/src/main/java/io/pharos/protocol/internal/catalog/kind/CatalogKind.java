package io.pharos.protocol.internal.catalog.kind;

import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.DeleteGroup;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.DeleteAcl;
import io.pharos.protocol.internal.access.PutAcl;
import io.pharos.protocol.internal.access.RotateSecret;
import io.pharos.protocol.internal.access.UserRequest;
import io.pharos.protocol.internal.group.PurgeTopic;
import io.pharos.protocol.internal.quota.DeleteQuota;
import io.pharos.protocol.internal.quota.SetQuota;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** What an entry of the catalog describes. The names are stored, and a broker catches up in this order. */
public enum CatalogKind {
    /** The catalog's own id and members. */
    CLUSTER,
    USER,
    SETTING,
    QUOTA,
    GROUP,
    TOPIC;

    private static final Map<RequestSpec<?>, CatalogKind> CHANGES = Map.ofEntries(
            Map.entry(AddUser.SPEC, USER),
            Map.entry(UserRequest.UPDATE, USER),
            Map.entry(UserRequest.DELETE, USER),
            Map.entry(RotateSecret.SPEC, USER),
            Map.entry(PutAcl.CREATE, USER),
            Map.entry(DeleteAcl.SPEC, USER),
            Map.entry(UpdateBrokerConfig.SPEC, SETTING),
            Map.entry(SetQuota.SPEC, QUOTA),
            Map.entry(DeleteQuota.SPEC, QUOTA),
            Map.entry(CreateGroup.SPEC, GROUP),
            Map.entry(DeleteGroup.SPEC, GROUP),
            Map.entry(CreateTopic.SPEC, TOPIC),
            Map.entry(PurgeTopic.SPEC, TOPIC),
            Map.entry(DeleteTopicInBroker.SPEC, TOPIC));

    /** The kind that a request changes; empty if it cannot carry a {@code ChangeTag}. */
    public static Optional<CatalogKind> changedBy(RequestSpec<?> request) {
        return Optional.ofNullable(CHANGES.get(request));
    }

    /** Such as {@code user shop}. */
    public String describe(String name) {
        return name().toLowerCase(Locale.ROOT) + " " + name;
    }

    /** Whether a deletion of this kind removes messages. */
    public boolean holdsMessages() {
        return this == GROUP || this == TOPIC;
    }
}
