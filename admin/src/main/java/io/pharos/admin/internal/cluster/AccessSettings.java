package io.pharos.admin.internal.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The settings that decide whom a broker admits. They are in its own file, so its successor can have others. */
public record AccessSettings(KeyValues config) {
    private static final String AUTHENTICATION = "authenticationEnabled";
    private static final String REPORT_ONLY = "accessReportOnly";
    private static final String ADDRESS_BYPASS = "aclAddressBypass";

    /** Whether requests must be signed by a user or an ACL 1.0 account. */
    public boolean requiresUsers() {
        return (hasAcl2() || hasAcl1()) && !is(REPORT_ONLY, "true");
    }

    /** Whether ACL 1.0 files apply. Beside ACL 2.0, their key has no effect. */
    public boolean hasAcl1() {
        return is("aclEnable", "true") && !hasAcl2();
    }

    public boolean hasAcl2() {
        return is(AUTHENTICATION, "true");
    }

    /**
     * The settings, as {@code key=value}, with which this broker admits callers that another one denies. Lists of
     * addresses and names differ between sites, so such a list counts only if it admits everybody.
     */
    public List<String> laxerThan(AccessSettings other) {
        List<String> keys = new ArrayList<>(other.requiresUsers() ? laxerForUsers(other) : List.of());
        for (String plane : List.of("client", "broker", "operator")) {
            String allow = plane + "Allow";
            String signed = plane + "Signed";
            String names = plane + "Certificates";
            addIfLost(keys, other, allow, it -> it.restricts(allow));
            addIfLost(keys, other, signed, it -> it.is(signed, "true"));
            addIfLost(keys, other, names, it -> !it.is(names, ""));
        }
        addIfLost(keys, other, "proxyAllow", it -> it.restricts("proxyAllow"));
        for (List<String> strict : List.of(
                List.of("tls.server.mode", "enforcing"),
                List.of("tls.server.need.client.auth", "require"),
                List.of("tls.server.authClient", "true"))) {
            addIfLost(keys, other, strict.get(0), it -> it.is(strict.get(0), strict.get(1)));
        }
        return keys.stream().map(key -> key + "=" + value(key)).toList();
    }

    /**
     * Why a broker must not get the topics of others; empty if it protects them as well as any of these does.
     *
     * @param onlyClients whether the settings for brokers and operators may differ
     */
    public Optional<String> refusal(List<AccessSettings> others, boolean onlyClients) {
        // Apache RocketMQ has no such settings, so a move back to it would be impossible.
        boolean ignoresServers = onlyClients || !config.has("clientSigned");
        List<List<String>> laxer = others.stream()
                .map(other -> laxerThan(other).stream()
                        .filter(setting -> !(ignoresServers && setting.matches("(broker|operator|proxy).*")))
                        .toList())
                .toList();
        return laxer.isEmpty() || laxer.stream().anyMatch(List::isEmpty)
                ? Optional.empty()
                : Optional.of(config.server()
                        + " would admit callers that the other broker groups deny, because it has "
                        + String.join(", ", laxer.get(0)) + "; give it their security settings, and restart it");
    }

    private List<String> laxerForUsers(AccessSettings other) {
        if (!hasAcl1() && !hasAcl2()) {
            return List.of(other.hasAcl1() ? "aclEnable" : AUTHENTICATION);
        }
        List<String> keys = new ArrayList<>();
        addIfLost(keys, other, REPORT_ONLY, AccessSettings::requiresUsers);
        addIfLost(keys, other, "authorizationEnabled", it -> it.hasAcl1() || it.is("authorizationEnabled", "true"));
        // Apache RocketMQ has no such key, and always applies the address lists.
        addIfLost(keys, other, ADDRESS_BYPASS, it -> !it.hasAcl1() || it.is(ADDRESS_BYPASS, "false"));
        Stream.of("authenticationWhitelist", "authorizationWhitelist")
                .filter(key -> !other.words(key).containsAll(words(key)))
                .forEach(keys::add);
        return keys;
    }

    private void addIfLost(List<String> keys, AccessSettings other, String key, Predicate<AccessSettings> protects) {
        if (protects.test(other) && !protects.test(this)) {
            keys.add(key);
        }
    }

    /** Pharos does not show an empty list, which admits nobody. Apache RocketMQ has neither lists nor {@code clientSigned}. */
    private boolean restricts(String allowList) {
        return (config.has(allowList) || config.has("clientSigned"))
                && Stream.of(value(allowList).split("[;,]", -1))
                        .map(String::strip)
                        .noneMatch(entry -> entry.equals("*") || entry.equals("0.0.0.0/0"));
    }

    private Set<String> words(String key) {
        return Stream.of(value(key).split(",", -1))
                .map(String::strip)
                .filter(word -> !word.isEmpty())
                .collect(Collectors.toSet());
    }

    private boolean is(String key, String expected) {
        return value(key).equalsIgnoreCase(expected);
    }

    private String value(String key) {
        return config.values().getOrDefault(key, "").strip();
    }
}
