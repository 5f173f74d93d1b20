package io.pharos.admin.internal.migration;

import io.pharos.admin.internal.access.BrokerUsers;
import io.pharos.admin.internal.cluster.AccessSettings;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.protocol.internal.access.UserDetails;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds callers that only one of the two brokers would admit or limit. */
record AccessCheck(KeyValues apache, KeyValues pharos) {
    private static final String REMEDY = "change the Pharos broker's file, and restart it";

    void run(Findings findings) {
        AccessSettings before = new AccessSettings(apache);
        AccessSettings after = new AccessSettings(pharos);
        Findings.add(
                findings.losses(),
                "access control that would end, because of the Pharos broker's settings",
                after.laxerThan(before),
                REMEDY);
        if (before.hasAcl1() && after.hasAcl2() && !pharos.isTrue("migrateAuthFromV1Enabled")) {
            findings.losses()
                    .add("the accounts of ACL 1.0 files, which cannot sign beside authenticationEnabled=true;"
                            + " set migrateAuthFromV1Enabled=true on the Pharos broker");
        }
        if (after.requiresUsers() && !before.requiresUsers()) {
            findings.warnings()
                    .add("only the Pharos broker requires users, so clients that do not sign will be"
                            + " denied; to find them first, set accessReportOnly=true");
        } else if (after.requiresUsers()
                && before.hasAcl1()
                && !(after.hasAcl1() && pharos.isTrue("aclAddressBypass"))) {
            findings.warnings()
                    .add("clients that only an address list of an ACL 1.0 file admits will be denied;"
                            + " give them accounts, or see aclAddressBypass");
        }
        if (apache.isTrue("coldDataFlowControlEnable")) {
            findings.warnings()
                    .add(
                            "the limits on cold data are not copied; list them now with 'mqadmin"
                                    + " getColdDataFlowCtrInfo', and set them afterwards with 'pharos quota set --cold-bytes-out'");
        }
    }

    /** A copied file creates its first user and its imported accounts, even if they were deleted on the master. */
    void compareUsers(List<UserDetails> ofApache, List<UserDetails> ofPharos, Findings findings) {
        if (!new AccessSettings(apache).hasAcl2()) {
            return;
        }
        if (ofApache.isEmpty()) {
            findings.losses()
                    .add("the Apache RocketMQ master requires users, but does not list any; run this as a super user");
            return;
        }
        Set<String> known = ofApache.stream().map(UserDetails::name).collect(Collectors.toSet());
        Findings.add(
                findings.losses(),
                "users that could sign in only on the Pharos broker",
                ofPharos.stream()
                        .filter(user -> BrokerUsers.isUser(user) && !known.contains(user.name()))
                        .map(user -> user.name() + " (" + user.source() + ")")
                        .toList(),
                REMEDY);
    }
}
