package io.pharos.admin.internal.doctor;

import io.pharos.admin.internal.cluster.ConfigAdmin;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds controllers at which any host can register as a replica, and so receive a group's messages. */
final class OpenControllers {
    private static final Set<String> EVERYONE = Set.of("*", "0.0.0.0/0", "::/0");

    private OpenControllers() {}

    static List<Finding> examine(AdminClient client) {
        try {
            return new ConfigAdmin(client)
                    .ofNameServers(List.of()).value().stream()
                            .flatMap(config -> check(config).stream())
                            .toList();
        } catch (AdminException unreadable) {
            return List.of(Finding.notChecked(unreadable.on("the controllers' access rules")));
        }
    }

    static Optional<Finding> check(KeyValues config) {
        // Apache RocketMQ's name server has no such key.
        boolean open =
                config.isTrue("enableControllerInNamesrv") && config.has("brokerAllow") && admitsEveryBroker(config);
        return open
                ? Optional.of(
                        new Finding(
                                Finding.Check.CONTROLLER,
                                config.server(),
                                "any host that reaches its controller can become a replica and receive all messages",
                                "list the brokers and controllers in brokerAllow of each name server, and restart them in turn"))
                : Optional.empty();
    }

    /** Whether any host that reaches a name server may register there. */
    static boolean admitsEveryBroker(KeyValues config) {
        String allowed = value(config, "brokerAllow");
        String bind = value(config, "bindAddress");
        return (allowed.isEmpty()
                        || Stream.of(allowed.split(";", -1)).map(String::strip).anyMatch(EVERYONE::contains))
                && !config.isTrue("brokerSigned")
                && !config.isTrue("authenticationEnabled")
                && value(config, "brokerCertificates").isEmpty()
                && !(bind.startsWith("127.") || bind.equals("localhost") || bind.equals("::1"));
    }

    private static String value(KeyValues config, String key) {
        return config.values().getOrDefault(key, "").strip();
    }
}
