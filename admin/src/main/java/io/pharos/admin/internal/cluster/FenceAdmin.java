package io.pharos.admin.internal.cluster;

import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.extension.DecisionList;
import io.pharos.protocol.extension.FenceDecision;
import io.pharos.protocol.extension.FenceKey;
import io.pharos.protocol.extension.LiftFence;
import io.pharos.protocol.extension.ListFences;
import io.pharos.protocol.extension.SetFence;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.AddWritePermission;
import io.pharos.protocol.namesrv.WipeWritePermission;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Sets, lifts and lists fences (stop-writes) on every name server. */
public final class FenceAdmin {
    /** The reason of the fence that a drain sets. */
    public static final String DRAIN = "drain";

    private static final int UNSUPPORTED = ResponseCode.REQUEST_CODE_NOT_SUPPORTED;

    private final AdminClient client;

    public FenceAdmin(AdminClient client) {
        this.client = client;
    }

    /** A fence on one name server. A null broker or topic stands for all. */
    public record Fence(
            String nameServer,
            @Nullable String broker,
            @Nullable String topic,
            String reason,
            String by,
            Instant since,
            @Nullable Instant expires) {
        public boolean isOn(@Nullable String otherBroker, @Nullable String otherTopic) {
            return Objects.equals(broker, otherBroker) && Objects.equals(topic, otherTopic);
        }

        public boolean isOfDrain(String drained) {
            return isOn(drained, null) && reason.equals(DRAIN);
        }
    }

    /** The fences of these name servers. Apache RocketMQ's name server has none. */
    public Partial<List<Fence>> list(Collection<String> nameServers) {
        return client.gather(nameServers, address -> fencesOf(address).orElse(List.of()))
                .map(all -> all.values().stream().flatMap(List::stream).toList());
    }

    /** The fences of one name server; empty if it does not support fences. */
    public Optional<List<Fence>> fencesOf(String nameServer) {
        return client.find(nameServer, new ListFences(), UNSUPPORTED, body -> decode(nameServer, body));
    }

    static List<Fence> decode(String nameServer, ByteBuffer body) {
        return AdminClient.decode(nameServer, body, DecisionList::decode).decisions().stream()
                .map(decision -> fence(nameServer, decision))
                .toList();
    }

    public List<Outcome> set(
            @Nullable String broker, @Nullable String topic, String reason, @Nullable Duration lifetime) {
        checkTarget(broker, topic);
        checkReason(reason);
        String name = broker == null ? null : nameOf(broker);
        Long expires = lifetime == null ? null : client.clock().wallMillis() + lifetime.toMillis();
        return ChangeExecutor.run(ChangePlan.onNameServers(
                client,
                address -> Step.of(() -> {
                            if (client.call(address, new SetFence(null, name, topic, reason, expires), UNSUPPORTED)
                                            .code()
                                    != UNSUPPORTED) {
                                return "fence set";
                            }
                            if (name == null || topic != null || expires != null) {
                                throw unsupported();
                            }
                            client.call(address, new WipeWritePermission(name));
                            return "write permission wiped; Apache RocketMQ's name server forgets this when the broker's topics change";
                        })
                        .verifiedBy(() -> mayHave(address, name, topic)
                                || (expires != null && expires <= client.clock().wallMillis()))));
    }

    /** Lifts a fence. Throws if no name server has it. */
    public List<Outcome> lift(@Nullable String broker, @Nullable String topic) {
        checkTarget(broker, topic);
        Partial<Map<String, Boolean>> present =
                client.gather(client.nameServers(), address -> mayHave(address, broker, topic));
        ResumableChange lift = ResumableChange.ofNameServers(
                client,
                present.value().keySet(),
                "fence",
                requireNonNullElse(broker, ""),
                requireNonNullElse(topic, ""));
        if (!present.value().containsValue(true) && !lift.isUnfinished()) {
            present.requireComplete();
            throw new AdminException(AdminException.Kind.NOT_FOUND, "there is no such fence; see 'pharos fence list'");
        }
        return lift.run(
                () -> ChangeExecutor.run(ChangePlan.onNameServers(client, address -> lifting(address, broker, topic))));
    }

    /** Lifts a drain's fence wherever it is. */
    public void liftDrainFence(String broker) {
        List<String> fenced = list(client.nameServers()).value().stream()
                .filter(fence -> fence.isOfDrain(broker))
                .map(Fence::nameServer)
                .toList();
        ChangeExecutor.require(ChangePlan.onServers(client, fenced, address -> lifting(address, broker, null)));
    }

    private Step lifting(String address, @Nullable String broker, @Nullable String topic) {
        return Step.of(() -> liftAt(address, broker, topic)).verifiedBy(() -> !has(address, broker, topic));
    }

    private String liftAt(String address, @Nullable String broker, @Nullable String topic) {
        try {
            if (client.call(address, new LiftFence(null, broker, topic, null), UNSUPPORTED)
                            .code()
                    != UNSUPPORTED) {
                return "fence lifted";
            }
        } catch (AdminException failure) {
            // Peer name servers replicate a lift, so it may have arrived first.
            if (mayHave(address, broker, topic)) {
                throw failure;
            }
            return "not fenced";
        }
        if (broker == null || topic != null) {
            throw unsupported();
        }
        client.call(address, new AddWritePermission(nameOf(broker)));
        return "write permission added to all topics of the broker";
    }

    /** The name of a registered broker group, or of a member that is down. */
    public String nameOf(String nameOrAddress) {
        Roster members = Survey.of(client, Scope.ALL, BrokerClient::ref).members();
        return members.isMember(nameOrAddress)
                ? nameOrAddress
                : members.broker(nameOrAddress).name();
    }

    /** Whether a name server has a fence. */
    public boolean has(String address, @Nullable String broker, @Nullable String topic) {
        return fencesOf(address).orElse(List.of()).stream().anyMatch(fence -> fence.isOn(broker, topic));
    }

    private boolean mayHave(String address, @Nullable String broker, @Nullable String topic) {
        return fencesOf(address)
                .map(fences -> fences.stream().anyMatch(fence -> fence.isOn(broker, topic)))
                .orElse(true);
    }

    /** Rejects a reason that no name server would store. */
    public static void checkReason(String reason) {
        String problem = reason.isBlank()
                ? "the reason must not be empty"
                : FenceDecision.textProblem("reason", reason, FenceDecision.MAX_REASON);
        if (problem != null) {
            throw AdminException.invalid(problem);
        }
    }

    /** Rejects a target that names neither a broker nor a valid topic. */
    public static void checkTarget(@Nullable String broker, @Nullable String topic) {
        if (topic != null) {
            ResourceNames.checkTopic(topic);
        } else if (broker == null) {
            throw AdminException.invalid("name a broker, a topic or both");
        }
    }

    private static AdminException unsupported() {
        return AdminException.rejected(
                "Apache RocketMQ's name server can only stop writes to a whole broker, without expiry");
    }

    private static Fence fence(String nameServer, FenceDecision decision) {
        FenceKey key = decision.key();
        Long expires = decision.expiresAtMillis();
        return new Fence(
                nameServer,
                key.isEverywhere() ? null : key.brokerName(),
                key.isBroker() ? null : key.topic(),
                decision.reason(),
                requireNonNullElse(decision.by().credential(), decision.by().address()),
                Instant.ofEpochMilli(decision.atMillis()),
                expires == null ? null : Instant.ofEpochMilli(expires));
    }
}
