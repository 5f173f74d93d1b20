package io.pharos.server.access;

import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.Signatures;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Gate;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.access.AddressList;
import io.pharos.remoting.frontend.internal.VerifiedConnection;
import io.pharos.remoting.internal.ProxyAware;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The access requirements for the requests of each plane. Immutable except for its counter; thread-safe. */
public final class AccessRules {
    private static final Logger LOG = LoggerFactory.getLogger(AccessRules.class);

    private final String server;
    private final Planes planes;
    private final Map<Plane, Rule> rules;
    private final boolean signing;
    private final Supplier<Credentials> credentials;
    private final LongAdder refusals;
    private final LogLimiter logLimiter;
    private final BiFunction<Connection, Command, Credentials.@Nullable Entry> otherSigners;

    /**
     * The rule of one plane. A request must meet all of its requirements.
     *
     * @param name of the plane's keys in the configuration: {@code operator} for {@code operatorAllow},
     *     {@code operatorSigned} and {@code operatorCertificates}
     * @param allowed addresses; null for all
     * @param signed whether requests must be signed
     * @param certificates the sender's certificate must have one of these names; empty for no requirement
     */
    public record Rule(String name, @Nullable AddressList allowed, boolean signed, Set<String> certificates) {
        public Rule {
            certificates = Set.copyOf(certificates);
        }

        boolean isCertified(Connection connection) {
            return certificates.isEmpty() || !Collections.disjoint(certificates, connection.certificateNames());
        }

        boolean isUnrestricted() {
            return allowed == null && !signed && certificates.isEmpty();
        }
    }

    /**
     * Creates the rules.
     *
     * @param server the server's name in error messages, such as {@code name server}
     * @param planes of its requests
     * @param rules of all planes
     * @param credentials supplies the credentials that may currently sign requests; null if none are configured
     * @param logLimiter limits the log lines that peers can cause
     */
    public AccessRules(
            String server,
            Planes planes,
            Map<Plane, Rule> rules,
            @Nullable Supplier<Credentials> credentials,
            LogLimiter logLimiter) {
        this.server = server;
        this.planes = planes;
        this.rules = new EnumMap<>(rules);
        this.signing = credentials != null;
        this.credentials = credentials == null ? () -> Credentials.NONE : credentials;
        this.logLimiter = logLimiter;
        refusals = new LongAdder();
        otherSigners = (connection, command) -> null;
        for (Plane plane : Plane.values()) {
            if (!this.rules.containsKey(plane)) {
                throw new IllegalArgumentException("no rule for plane " + plane);
            }
        }
    }

    private AccessRules(AccessRules base, BiFunction<Connection, Command, Credentials.@Nullable Entry> otherSigners) {
        server = base.server;
        planes = base.planes;
        rules = base.rules;
        signing = base.signing;
        credentials = base.credentials;
        refusals = base.refusals;
        logLimiter = base.logLimiter;
        this.otherSigners = otherSigners;
    }

    /**
     * Returns the same rules with a fallback, which finds the verified signer of a request that names no known
     * credential.
     */
    public AccessRules withSigners(BiFunction<Connection, Command, Credentials.@Nullable Entry> others) {
        return new AccessRules(this, others);
    }

    /** The access check for a request type. Null if anyone may send it and the caller's identity is not needed. */
    public @Nullable Gate gate(RequestSpec<?> request) {
        return gate(request, planes.of(request));
    }

    /** The access check for a request whose plane the caller knows. */
    public @Nullable Gate gate(RequestSpec<?> request, Plane plane) {
        Rule rule = rule(plane);
        boolean identifies = signing && plane != Plane.CLIENT;
        if (rule.isUnrestricted() && !identifies) {
            return null;
        }
        return (connection, command) -> {
            AddressList allowed = rule.allowed();
            if (allowed != null && !connection.comesFrom(allowed)) {
                throw refused(request, connection, notListed(rule, allowed, connection));
            }
            if (!rule.isCertified(connection)) {
                throw refused(request, connection, notCertified(rule, connection));
            }
            if (!rule.signed() && !identifies) {
                return null;
            }
            Credentials.Entry signer = signer(connection, command);
            if (signer != null && signer.planes().contains(plane)) {
                return signer.credential().accessKey();
            }
            if (rule.signed()) {
                throw refused(request, connection, notSigned(rule, plane, accessKey(connection, command), signer));
            }
            // A wrong signature, or one for another plane, counts as none. Apache RocketMQ also ignores signatures.
            return null;
        };
    }

    /** Whether a request would pass the rule of a plane; logs and counts nothing. */
    public boolean admits(Plane plane, Connection connection, Command command) {
        Rule rule = rule(plane);
        AddressList allowed = rule.allowed();
        if ((allowed != null && !connection.comesFrom(allowed)) || !rule.isCertified(connection)) {
            return false;
        }
        Credentials.Entry signer = rule.signed() ? signer(connection, command) : null;
        return !rule.signed() || (signer != null && signer.planes().contains(plane));
    }

    private static @Nullable String accessKey(Connection connection, Command command) {
        return connection instanceof VerifiedConnection verified
                ? verified.claimedAccessKey()
                : command.ext().get(Signatures.ACCESS_KEY);
    }

    private Credentials.@Nullable Entry signer(Connection connection, Command command) {
        String accessKey = accessKey(connection, command);
        Credentials.Entry known = accessKey == null ? null : credentials.get().find(accessKey);
        if (known == null) {
            return accessKey == null ? null : otherSigners.apply(connection, command);
        }
        Credential other = known.other();
        return isSigned(connection, command, known.credential())
                        || (other != null && isSigned(connection, command, other))
                ? known
                : null;
    }

    private static boolean isSigned(Connection connection, Command command, Credential secret) {
        if (connection instanceof VerifiedConnection verified) {
            Credential credential = verified.credential();
            return credential != null && secret.matches(credential);
        }
        return Signatures.areSigned(command.ext(), command.body(), secret);
    }

    /**
     * Checks whether a peer's address may send a request.
     *
     * @param peer {@code ip} or {@code ip:port}, an IPv6 address in brackets
     * @return the configuration key that denies it; null if it is allowed
     */
    public @Nullable String refusedBy(RequestSpec<?> request, String peer) {
        Rule rule = rule(planes.of(request));
        AddressList allowed = rule.allowed();
        return allowed == null || allowed.contains(peer) ? null : rule.name() + "Allow";
    }

    /** The number of denied requests so far. */
    public long refusals() {
        return refusals.sum();
    }

    private Rule rule(Plane plane) {
        return Objects.requireNonNull(rules.get(plane), "rule");
    }

    private String notListed(Rule rule, AddressList allowed, Connection connection) {
        String key = rule.name() + "Allow";
        String unlisted = Quoted.bounded(connection.peer());
        if (connection instanceof ProxyAware proxied
                && proxied.proxyHost() != null
                && allowed.contains(connection.peer())) {
            unlisted = proxied.proxyHost() + ", the proxy of " + unlisted + ",";
        }
        return unlisted + " is not among the addresses that may send it (" + key + "="
                + allowed
                + "); send it from one of those, or add the address to " + key
                + " in the " + server + "'s configuration file and restart it";
    }

    private String notCertified(Rule rule, Connection connection) {
        Set<String> shown = connection.certificateNames();
        return (shown.isEmpty() ? "no certificate was shown" : "the certificate shown names " + new TreeSet<>(shown))
                + ", and " + rule.name() + "Certificates of the " + server + " asks for another; connect by TLS"
                + " with a certificate of one of the names listed there";
    }

    private String notSigned(Rule rule, Plane plane, @Nullable String accessKey, Credentials.@Nullable Entry signer) {
        if (accessKey == null) {
            return "it is not signed, and " + rule.name() + "Signed=true of the " + server
                    + (plane == Plane.BROKER ? ", or its authenticationEnabled," : "")
                    + " asks for it; set an accessKey and a secretKey in the tool or client";
        }
        return signer == null
                ? "accessKey[" + Quoted.bounded(accessKey)
                        + "] is unknown or the signature is wrong; compare accessKey and"
                        + " secretKey with the " + server + "'s credentialsFile"
                : "accessKey[" + Quoted.bounded(accessKey) + "] may not sign requests of the plane "
                        + plane.name().toLowerCase(Locale.ROOT) + "; add it to its planes in the credentialsFile";
    }

    private RequestFailed refused(RequestSpec<?> request, Connection connection, String why) {
        refusals.increment();
        if (logLimiter.allows()) {
            LOG.warn(
                    "request not allowed request=[{}] peer=[{}] reason=[{}]",
                    request.name(),
                    Quoted.bounded(connection.peer()),
                    why);
        }
        return new RequestFailed(ResponseCode.NO_PERMISSION, request.name() + " refused: " + why);
    }
}
