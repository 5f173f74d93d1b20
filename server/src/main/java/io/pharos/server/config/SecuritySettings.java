package io.pharos.server.config;

import io.pharos.base.internal.NearestName;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds settings that look as if they restricted access or protected messages, and would not. */
final class SecuritySettings {
    private static final int MAX_TYPOS = 2;

    private static final List<String> KEYS = List.of(
            "authenticationEnabled",
            "authorizationEnabled",
            "aclEnable",
            "initAuthenticationUser",
            "innerClientAuthenticationCredentials",
            "credentialsFile",
            "userKeyFile",
            "clientAllow",
            "brokerAllow",
            "operatorAllow",
            "proxyAllow",
            "clientSigned",
            "brokerSigned",
            "operatorSigned",
            "clientCertificates",
            "brokerCertificates",
            "operatorCertificates",
            "controllerRaftTls",
            "controllerPeerCertificates",
            "tls.enable",
            "tls.server.mode",
            "tls.server.need.client.auth",
            "tls.server.authClient",
            "tls.client.authServer",
            "tls.client.verifyHostName",
            "strictConfig",
            "mirrorStandby",
            "mirrorMaxLagSeconds",
            "tieredStoreUrl",
            "tieredBackup");

    /** Other word orders. The first is the key of Apache RocketMQ's proxy. */
    private static final Map<String, String> ALIASES = Map.of(
            "enableACL", "aclEnable",
            "enableAuthentication", "authenticationEnabled",
            "enableAuthorization", "authorizationEnabled");

    private SecuritySettings() {}

    /** The security key that an unknown entry was meant to turn on; null if there is none. */
    static @Nullable ConfigKey<?> meantBy(String name, String value, KeyCatalog catalog) {
        // A full-width equals sign or colon makes the whole line the key.
        String[] parts = name.split("[\uFF1D\uFF1A]", 2);
        if ((parts.length == 2 ? parts[1] + value : value).strip().matches("(?i)|false")) {
            return null;
        }
        return NearestName.of(parts[0], KEYS, MAX_TYPOS)
                .or(() -> NearestName.of(parts[0], ALIASES.keySet(), 1).map(ALIASES::get))
                .map(catalog::find)
                .orElse(null);
    }

    /** Whether the value of an unknown key must not be shown. */
    static boolean looksSecret(String name) {
        return name.matches("(?is).*(secret|passw|credential|token|authenticationUser).*");
    }

    /** Whether an entry asks for TLS. */
    static boolean requiresTls(ConfigKey<?> key, String value) {
        return (key.equals(ServerKeys.TLS_MODE) && value.strip().equalsIgnoreCase("enforcing"))
                || (key.equals(ServerKeys.TLS_ENABLE) && value.strip().equalsIgnoreCase("true"));
    }

    static void checkTls(SettingsReader settings) {
        String clientAuth = settings.get(ServerKeys.TLS_CLIENT_AUTH);
        boolean requestsCertificate = !clientAuth.equals("none");
        boolean verifies = settings.get(ServerKeys.TLS_AUTH_CLIENT);
        if (requestsCertificate
                && verifies
                && settings.get(ServerKeys.TLS_TRUST).isEmpty()) {
            settings.problem("tls.server.authClient=true needs tls.server.trustCertPath, the authorities to trust");
        }
        if (!settings.get(ServerKeys.TLS_KEY).isEmpty()
                && settings.get(ServerKeys.TLS_CERTIFICATE).isEmpty()) {
            settings.problem(
                    "tls.server.keyPath needs tls.server.certPath; without it, a self-signed certificate is used");
        }
        // Apache RocketMQ gives these combinations the same meaning.
        if (requestsCertificate && !verifies) {
            settings.remark("tls.server.need.client.auth accepts any certificate; set tls.server.authClient=true");
        }
        if (verifies && !requestsCertificate) {
            settings.remark("tls.server.authClient=true checks nobody; set tls.server.need.client.auth=require");
        }
        if (clientAuth.equals("require") && !settings.get(ServerKeys.TLS_MODE).equals("enforcing")) {
            settings.remark("plaintext clients need no certificate; set tls.server.mode=enforcing");
        }
    }
}
