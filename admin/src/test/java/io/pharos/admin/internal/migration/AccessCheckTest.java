package io.pharos.admin.internal.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.KeyValues;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The comparison of the security settings of two brokers. */
class AccessCheckTest {
    private static KeyValues config(String settings) {
        TreeMap<String, String> values = new TreeMap<>();
        for (String setting : settings.replace("ACL2", "authenticationEnabled=true authorizationEnabled=true")
                .split(" ", -1)) {
            String[] pair = setting.split("=", 2);
            values.put(pair[0], pair[1]);
        }
        return new KeyValues("broker", values);
    }

    private static Findings check(String apache, String pharos) {
        Findings findings = new Findings();
        new AccessCheck(config(apache), config(pharos)).run(findings);
        return findings;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ACL2                            | authenticationEnabled=false
            ACL2                            | authorizationEnabled=false
            ACL2                            | accessReportOnly=true
            ACL2                            | authorizationWhitelist=11
            ACL2 authenticationWhitelist=34 | authenticationWhitelist=34,310
            aclEnable=true                  | aclEnable=false
            aclEnable=true                  | accessReportOnly=true
            tls.server.mode=enforcing       | tls.server.mode=permissive
            clientAllow=10.0.0.0/8          | clientAllow=*
            clientAllow=10.0.0.0/8          | clientAllow=::1;0.0.0.0/0
            proxyAllow=                     | proxyAllow=*
            operatorSigned=true             | operatorSigned=false
            brokerCertificates=servers      | brokerCertificates=
            """)
    void laxerSettingIsALoss(String shared, String changed) {
        assertThat(check(shared, shared).losses()).isEmpty();
        assertThat(check(shared, shared + " " + changed).losses())
                .singleElement()
                .asString()
                .contains(": " + changed + ";");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ACL2 aclEnable=true                 | ACL2 aclEnable=false                     | 0 | 0
            ACL2 authenticationWhitelist=34,310 | ACL2 authenticationWhitelist=310         | 0 | 0
            clientAllow=10.1.0.0/16             | clientAllow=10.2.0.0/16                  | 0 | 0
            aclEnable=false                     | ACL2 accessReportOnly=true clientAllow=* | 0 | 0
            aclEnable=false                     | ACL2                                     | 0 | 1
            aclEnable=true                      | aclEnable=true aclAddressBypass=true     | 0 | 0
            aclEnable=true                      | aclEnable=true aclAddressBypass=false    | 0 | 1
            aclEnable=true                      | ACL2 migrateAuthFromV1Enabled=true       | 0 | 1
            aclEnable=true                      | ACL2 aclEnable=true                      | 1 | 1
            coldDataFlowControlEnable=true      | coldDataFlowControlEnable=true           | 0 | 1
            """)
    void settingsCountByTheirEffect(String apache, String pharos, int losses, int warnings) {
        Findings findings = check(apache, pharos);

        assertThat(findings.losses()).hasSize(losses);
        assertThat(findings.warnings()).hasSize(warnings);
    }
}
