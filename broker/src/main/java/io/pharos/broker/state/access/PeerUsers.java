package io.pharos.broker.state.access;

import io.pharos.broker.config.AccessKeys;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.SignedRequest;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.ListUsers;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.roster.BrokerRoster;
import io.pharos.protocol.internal.roster.GetBrokerRoster;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import io.pharos.protocol.route.ClusterInfo;
import io.pharos.server.config.SecretKeys;
import io.pharos.server.peer.Peers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Asks the other brokers of the cluster for their users, on behalf of a new store. Blocks. */
final class PeerUsers {
    /** The start of the remark of a broker that is still asking the others itself. */
    static final String NO_USERS = "this broker has a new store and no users yet";

    /** The header field of that response. */
    static final String NO_USERS_FIELD = "pharosNoUsers";

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final BrokerConfig config;
    private final Peers unsigned;
    private final @Nullable Credential server;
    private final @Nullable Credential firstUser;

    /** What the cluster allows. */
    sealed interface Verdict {}

    /** The cluster has no users, or accepts the first user's secret. */
    record UseFile() implements Verdict {}

    /** The cluster's users, with their sealed secrets. */
    record Copy(List<UserDetails> users) implements Verdict {}

    /** A denial is not retried, because it counts as a failed login. */
    record Unknown(String reason, boolean isDenied) implements Verdict {}

    /** A broker group, with its master first. A required one may have users even if it does not respond. */
    private record Source(String name, Collection<String> addresses, boolean isRequired) {}

    PeerUsers(BrokerConfig config, Peers unsigned, @Nullable Credential server) {
        this.config = config;
        this.unsigned = unsigned;
        this.server = server;
        SecretKeys.Pair first = AccessKeys.firstUser(config);
        firstUser = first == null ? null : first.credential();
    }

    Verdict ask() {
        List<Source> sources = sources();
        if (sources == null) {
            return new Unknown("no name server has responded; check namesrvAddr", false);
        }
        Verdict result = new UseFile();
        for (Source source : sources) {
            Verdict verdict = ask(source);
            if (verdict instanceof Unknown) {
                result = source.isRequired ? verdict : result;
            } else if (verdict != null) {
                return verdict;
            }
        }
        return result;
    }

    /** Null if no name server responds. */
    private @Nullable List<Source> sources() {
        Map<String, RosterEntry> entries = new TreeMap<>();
        Map<String, Source> sources = new TreeMap<>();
        List<String> nameServers = config.list(BrokerKeys.NAMESRV_ADDR);
        String cluster = config.identity().cluster();
        List<Command> rosters = callAll(nameServers, new GetBrokerRoster());
        bodies(rosters)
                .flatMap(body -> BrokerRoster.decode(body).groups().stream())
                .forEach(entry -> entries.merge(entry.name(), entry, RosterEntry::later));
        if (rosters.isEmpty()) {
            return nameServers.isEmpty() ? List.of() : null;
        } else if (bodies(rosters).findAny().isEmpty()) {
            bodies(callAll(nameServers, new GetBrokerClusterInfo()))
                    .flatMap(body -> ClusterInfo.decode(body).brokers().values().stream())
                    .filter(group -> group.cluster().equals(cluster))
                    .forEach(group -> sources.put(
                            group.brokerName(),
                            new Source(group.brokerName(), group.addresses().values(), false)));
        }
        for (RosterEntry entry : entries.values()) {
            if (entry.cluster().equals(cluster) && entry.state() == RosterEntry.State.MEMBER) {
                // Apache RocketMQ's masters have no store id, and give out no users.
                boolean isRequired = (entry.master() != null || entry.stores().containsKey(0L))
                        && !entry.name().equals(config.identity().name());
                sources.put(
                        entry.name(), new Source(entry.name(), entry.replicas().values(), isRequired));
            }
        }
        return List.copyOf(sources.values());
    }

    private List<Command> callAll(List<String> addresses, Request request) {
        List<CompletableFuture<Optional<Command>>> calls = addresses.stream()
                .map(address -> unsigned.call(address, signed(request, server), TIMEOUT)
                        .handle((response, failure) -> Optional.ofNullable(response)))
                .toList();
        return calls.stream().flatMap(call -> call.join().stream()).toList();
    }

    private static Stream<ByteBuffer> bodies(List<Command> responses) {
        return responses.stream()
                .filter(response -> response.code() == ResponseCode.SUCCESS)
                .map(Command::body);
    }

    private static Request signed(Request request, @Nullable Credential credential) {
        return credential == null ? request : new SignedRequest(request, credential);
    }

    /** Null if the group has no users. */
    private @Nullable Verdict ask(Source source) {
        Verdict verdict = null;
        for (String address : source.addresses) {
            try {
                if (!address.equals(config.address())) {
                    return ask(source.name, address);
                }
            } catch (IOException failure) {
                if (failure instanceof Peers.Refused refused && refused.hasField(NO_USERS_FIELD)) {
                    return null;
                }
                verdict = new Unknown(
                        "broker group " + source.name + " may have them and does not respond; start it, or remove it",
                        false);
            }
        }
        return verdict;
    }

    private @Nullable Verdict ask(String group, String address) throws IOException {
        List<UserDetails> users = list(address, server, false);
        if (users != null && users.isEmpty()) {
            return null;
        }
        users = users == null ? null : list(address, server, true);
        if (users != null) {
            return new Copy(users);
        }
        return firstUser == null || list(address, firstUser, false) != null
                ? new UseFile()
                : new Unknown(
                        "broker group " + group
                                + " denies its credentials; give it the cluster's innerClientAuthenticationCredentials,"
                                + " or a current secret in initAuthenticationUser, and restart it",
                        true);
    }

    /** Null without a credential that the broker accepts. */
    private @Nullable List<UserDetails> list(String address, @Nullable Credential credential, boolean sealed)
            throws IOException {
        if (credential == null) {
            return null;
        }
        List<UserDetails> users = new ArrayList<>();
        try {
            for (String after = ""; ; ) {
                List<UserDetails> page = UserDetails.decodeAll(
                        unsigned.get(address, signed(new ListUsers(after, sealed), credential), TIMEOUT)
                                .body());
                if (page.isEmpty()) {
                    return users;
                }
                page.stream().filter(user -> !Account.isInFile(user.source())).forEach(users::add);
                after = page.getLast().name();
            }
        } catch (Peers.Refused refused) {
            if (refused.code() == ResponseCode.NO_PERMISSION || refused.code() == ResponseCode.SYSTEM_ERROR) {
                return null;
            }
            throw refused;
        }
    }
}
