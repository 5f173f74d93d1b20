package io.pharos.controller;

import io.pharos.remoting.access.AddressList;
import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.ConfigKey.Use;
import io.pharos.server.config.ServerKeys;
import io.pharos.server.config.Settings;
import java.util.List;
import java.util.stream.Stream;

/**
 * The name server's keys for its controller. All but {@code controllerRaftPortOffset} and {@code controllerPeerAllow}
 * are Apache RocketMQ's.
 */
public final class ControllerKeys {
    public static final ConfigKey<String> GROUP =
            ConfigKey.text("controllerDLegerGroup", "group1", Use.START, "Name of the controllers' Raft group.");
    public static final ConfigKey<String> PEERS = ConfigKey.text(
            "controllerDLegerPeers",
            "",
            Use.START,
            "All controllers, as n0-host:port;n1-host:port;n2-host:port. Brokers and tools use these ports.");
    public static final ConfigKey<String> SELF_ID =
            ConfigKey.text("controllerDLegerSelfId", "", Use.START, "This controller's id in controllerDLegerPeers.");
    public static final ConfigKey<String> STORE_PATH = ConfigKey.path(
            "controllerStorePath",
            "",
            "Directory of the controller's state; by default controller in the data directory.");
    public static final ConfigKey<Long> RAFT_PORT_OFFSET = ConfigKey.number(
            "controllerRaftPortOffset",
            100,
            1,
            60_000,
            Use.START,
            "Each controller's Raft port is its port in controllerDLegerPeers plus this.");

    public static final ConfigKey<String> PEER_ALLOW = ConfigKey.text(
            "controllerPeerAllow",
            "",
            Use.START,
            "Addresses and networks that the other controllers connect from, if they differ from controllerDLegerPeers.");

    public static final ConfigKey<Boolean> RAFT_TLS = ConfigKey.flag(
            "controllerRaftTls",
            false,
            Use.START,
            "The Raft port uses mutual TLS, with tls.server.certPath, tls.server.keyPath and tls.server.trustCertPath.");
    public static final ConfigKey<String> PEER_CERTIFICATES = ConfigKey.text(
            "controllerPeerCertificates",
            "",
            Use.START,
            "TLS certificate names, separated by semicolons; the Raft port requires one of them from its peers.");

    public static final List<ConfigKey<?>> ALL =
            List.of(GROUP, PEERS, SELF_ID, STORE_PATH, RAFT_PORT_OFFSET, PEER_ALLOW, RAFT_TLS, PEER_CERTIFICATES);

    private ControllerKeys() {}

    /** The problems that prevent a controller from starting with these settings, one sentence each. */
    public static List<String> problems(Settings config) {
        if (config.get(RAFT_TLS)
                && Stream.of(ServerKeys.TLS_CERTIFICATE, ServerKeys.TLS_KEY, ServerKeys.TLS_TRUST)
                        .anyMatch(key -> config.get(key).isEmpty())) {
            return List.of(
                    "controllerRaftTls=true needs tls.server.certPath, tls.server.keyPath and tls.server.trustCertPath");
        }
        if (!config.get(RAFT_TLS) && !config.names(PEER_CERTIFICATES).isEmpty()) {
            return List.of("controllerPeerCertificates needs controllerRaftTls=true");
        }
        try {
            var unused = AddressList.parse(config.get(PEER_ALLOW));
        } catch (IllegalArgumentException invalid) {
            return List.of(PEER_ALLOW + ": " + invalid.getMessage());
        }
        try {
            var unused = Voters.of(config);
            return List.of();
        } catch (IllegalArgumentException invalid) {
            return List.of(String.valueOf(invalid.getMessage()));
        }
    }
}
