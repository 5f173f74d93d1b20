package io.pharos.broker.admin.catalog;

import static java.util.Objects.requireNonNull;

import io.pharos.broker.config.BrokerConfig;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.Signatures;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.catalog.FetchCatalog;
import io.pharos.protocol.internal.catalog.GetCatalogStatus;
import io.pharos.remoting.access.AddressList;
import io.pharos.server.access.Credentials;
import io.pharos.server.access.Plane;
import io.pharos.server.config.ServerKeys;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches pages from the masters of other groups. Anybody who may register with a name server can pose as one, so a response counts only if it
 * has a server's signature, or if its address could send the same changes as an operator. One thread fetches.
 */
final class PeerMasters {
    private static final Logger LOG = LoggerFactory.getLogger(PeerMasters.class);
    private static final String NONCE = "nonce";
    private static final String PROOF = "catalog page ";
    private static final String UNTRUSTED =
            "give all brokers the same innerClientAuthenticationCredentials, or list them in operatorAllow";

    private final CatalogSources sources;
    private final Calls calls;
    private final CatalogMembers members;
    private final Catalog catalog;
    private final SecureRandom random = new SecureRandom();
    private final long run = random.nextLong() >>> 1;
    private final Map<String, Pause> paused = new ConcurrentHashMap<>();
    private final Set<String> believed = new HashSet<>();

    /** It ends when the group has another master, as after a migration. */
    private record Pause(String address, long nanos, boolean isForeign, String reason) {}

    PeerMasters(CatalogSources sources, Calls calls, CatalogMembers members, Catalog catalog) {
        this.sources = sources;
        this.calls = calls;
        this.members = members;
        this.catalog = catalog;
    }

    /** The response to another broker's request. */
    Reply respond(FetchCatalog request, Page page) {
        byte[] body = page.encode();
        ExtFields fields = ExtFields.of(NONCE, PROOF + request.nonce());
        Supplier<Credential> own = sources.access().peerCredential();
        return Reply.ok(own == null ? fields : Signatures.signed(fields, ByteBuffer.wrap(body), own.get()), body);
    }

    /** A group has restarted, perhaps with another build or credential. */
    void retry(String group) {
        paused.remove(group);
    }

    /** Whether a group runs, but takes no part in this catalog. */
    boolean isPaused(String group) {
        return paused.containsKey(group);
    }

    List<GetCatalogStatus.Obstacle> obstacles() {
        return paused.entrySet().stream()
                .map(group -> new GetCatalogStatus.Obstacle(group.getKey(), group.getValue().reason))
                .toList();
    }

    /** Why a registered master has sent no catalog. */
    String reasonFor(String group) {
        Pause pause = paused.get(group);
        return pause == null ? "it does not respond; check the network between the brokers" : pause.reason;
    }

    /** The groups that are known to keep this catalog. */
    List<String> followers() {
        return members.followers();
    }

    boolean isForeign(String group) {
        Pause pause = paused.get(group);
        return pause != null && pause.isForeign;
    }

    /** Requests only the digests. A master that is believed for the first time is notified of that at once. */
    Map<String, Page> poll(Map<String, String> masters) {
        Map<String, String> added = new TreeMap<>(masters);
        added.values().removeAll(believed);
        Map<String, Page> pages = fetch(masters, null, 0, null);
        added.keySet().retainAll(pages.keySet());
        pages.putAll(fetch(added, null, 0, null));
        return pages;
    }

    /** Both maps are by address. See {@link FetchCatalog} for the other parameters. */
    Map<String, Page> fetch(
            Map<String, String> masters, @Nullable String digests, int bucket, @Nullable String records) {
        long now = sources.context().clock().monotonicNanos();
        long nonce = random.nextLong() >>> 1;
        boolean isEnabled = sources.isEnabled();
        List<String> addresses = masters.keySet().stream()
                .filter(address -> {
                    Pause pause = paused.get(masters.get(address));
                    return pause == null
                            || pause.isForeign
                            || !pause.address.equals(address)
                            || now - pause.nanos > Calls.PAUSE.toNanos();
                })
                .toList();
        Map<String, Page> pages = new TreeMap<>();
        calls.toBrokers(
                        addresses,
                        address -> new FetchCatalog(
                                sources.self(),
                                run,
                                isEnabled && believed.contains(masters.get(address)),
                                nonce,
                                digests,
                                bucket,
                                records))
                .forEach((address, response) -> {
                    String group = requireNonNull(masters.get(address));
                    if (response.code() == ResponseCode.SUCCESS && isBelieved(address, response, nonce)) {
                        Page page = Page.decode(response.body());
                        if (page.isForeignTo(catalog)) {
                            pause(group, new Pause(address, now, true, "it has the catalog of another cluster"));
                        } else {
                            paused.remove(group);
                            believed.add(group);
                            members.seen(sources.self(), true);
                            pages.put(address, page);
                        }
                    } else if (response.code() == ResponseCode.SUCCESS) {
                        pause(group, new Pause(address, now, false, UNTRUSTED));
                    } else if (response.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED
                            || response.code() == ResponseCode.NO_PERMISSION) {
                        String reason = Quoted.boundedReason(String.valueOf(response.remark()));
                        pause(group, new Pause(address, now, false, reason));
                    }
                });
        return pages;
    }

    private void pause(String group, Pause pause) {
        believed.remove(group);
        members.seen(group, false);
        if (paused.put(group, pause) == null) {
            LOG.info("catalog not exchanged broker=[{}] reason=[{}]", Quoted.bounded(group), pause.reason);
        }
    }

    private boolean isBelieved(String address, Command response, long nonce) {
        Supplier<Credentials> credentials = sources.access().credentials();
        String name = response.ext().get(Signatures.ACCESS_KEY);
        Credentials.Entry signer =
                credentials == null || name == null ? null : credentials.get().find(name);
        if (signer != null
                && signer.planes().contains(Plane.BROKER)
                && (PROOF + nonce).equals(response.ext().get(NONCE))
                && Stream.concat(Stream.of(signer.credential()), Stream.ofNullable(signer.other()))
                        .anyMatch(secret -> Signatures.areSigned(response.ext(), response.body(), secret))) {
            return true;
        }
        BrokerConfig config = sources.context().config().get();
        if (sources.authenticates()
                || config.get(ServerKeys.OPERATOR_SIGNED)
                || !config.names(ServerKeys.OPERATOR_CERTIFICATES).isEmpty()) {
            return false;
        }
        AddressList operators = config.addresses(ServerKeys.OPERATOR_ALLOW);
        try {
            return operators == null
                    || Stream.of(InetAddress.getAllByName(address.substring(0, address.lastIndexOf(':'))))
                            .map(InetAddress::getHostAddress)
                            .allMatch(host -> operators.contains(host.contains(":") ? "[" + host + "]" : host));
        } catch (UnknownHostException unresolved) {
            return false;
        }
    }
}
