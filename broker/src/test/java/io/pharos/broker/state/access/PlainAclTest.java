package io.pharos.broker.state.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.broker.config.BrokerConfig;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AclResource;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.remoting.access.AddressList;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlainAclTest {
    private static final String ACCOUNT = "accounts:\n- accessKey: account\n  secretKey: hunter2-secret\n";
    private static final List<String> WORDS = List.of("DENY", "PUB", "SUB", "PUB|SUB", "SUB|PUB");

    @TempDir
    private Path directory;

    private PlainAcl read(String text) throws IOException {
        return PlainAcl.read(List.of(Files.writeString(directory.resolve("plain_acl.yml"), text)));
    }

    @Test
    void entriesDecideAsTheListsAndDefaultsDo() throws IOException {
        Random random = new Random(1);
        for (int round = 0; round < 300; round++) {
            Map<String, String> listed = new TreeMap<>();
            StringBuilder text = new StringBuilder(ACCOUNT);
            for (String type : List.of("Topic", "Group")) {
                listed.put(type, WORDS.get(random.nextInt(WORDS.size())));
                text.append("  default%sPerm: %s\n  %sPerms:\n"
                        .formatted(type, listed.get(type), type.toLowerCase(Locale.ROOT)));
                for (int entries = 1 + random.nextInt(3); entries > 0; entries--) {
                    String name = "n" + random.nextInt(4);
                    listed.put(type + ":" + name, WORDS.get(random.nextInt(WORDS.size())));
                    text.append("  - %s=%s\n".formatted(name, listed.get(type + ":" + name)));
                }
            }
            Rights rights = new Rights(read(text + "  admin: " + random.nextBoolean())
                    .users()
                    .get(0)
                    .entries());
            for (String type : List.of("Topic", "Group")) {
                for (int name = 0; name < 5; name++) {
                    String resource = type + ":n" + name;
                    for (AclAction action : List.of(AclAction.PUB, AclAction.SUB, AclAction.GET)) {
                        AclEntry entry = rights.decide(AclResource.parse(resource), Set.of(action), addresses -> true);
                        assertThat(entry != null && entry.allow())
                                .as("%s %s in%n%s", action, resource, text)
                                .isEqualTo(listed.getOrDefault(resource, listed.get(type))
                                        .contains(action == AclAction.PUB ? "PUB" : "SUB"));
                    }
                }
            }
        }
    }

    @Test
    void listOfMappingsIsMergedAndTheFirstWins() throws IOException {
        PlainAcl acl = read("a: &a {topicPerms: [secret=DENY]}\nb: &b {topicPerms: [], defaultTopicPerm: PUB}\n"
                + ACCOUNT + "  <<: [*a, *b]\n");

        assertThat(acl.users().get(0).entries())
                .extracting(AclEntry::toString)
                .contains("Deny All on Topic:secret by default", "Allow Pub on Topic:* by default");
    }

    @Test
    void anyAllowsNothingAndAReplacedEntryIsReported() throws IOException {
        PlainAcl acl = read(ACCOUNT + "  defaultTopicPerm: ANY\n  groupPerms: [g=DENY, g=SUB]\n");

        assertThat(acl.users().get(0).entries())
                .noneMatch(entry -> entry.resource().type() == AclResource.Type.TOPIC);
        assertThat(String.join("\n", acl.warnings()))
                .contains("line 4: ANY allows nothing", "line 5: the entry replaces");
    }

    @ParameterizedTest
    @CsvSource({
        "windows-1252, \u201Cshop\u201D \u2013 \u20AC\u2026",
        "Shift_JIS, \u6CE8\u6587\u3067\u3059",
        "GBK, \u8A02\u55AE\u8A2D\u5B9A"
    })
    void commentsMayHaveAnyEncoding(String charset, String comment) throws IOException {
        Path file = Files.writeString(
                directory.resolve("plain_acl.yml"),
                "# " + comment + "\n" + ACCOUNT + "  admin: true # " + comment + "\n",
                Charset.forName(charset));

        assertThat(PlainAcl.read(List.of(file)).users().get(0).user().isSuper()).isTrue();
    }

    @Test
    void starInANameIsNoPrefix() throws IOException {
        PlainAcl acl = read(ACCOUNT + "  topicPerms:\n  - shop*=PUB\n");
        assertThat(acl.users().get(0).entries())
                .noneMatch(entry -> entry.resource().type() == AclResource.Type.TOPIC);
        assertThat(acl.warnings()).singleElement().asString().contains("line 5", "only exact names");
    }

    @Test
    void numbersAreTextAndSharedSettingsAreMerged() throws IOException {
        PlainAcl acl = read(
                "base: &base\n  admin: yes\naccounts:\n- <<: *base\n  accessKey: 1234567\n  secretKey: 00123456e7\n");
        assertThat(acl.users().get(0).user()).isEqualTo(new UserInfo("1234567", "00123456e7", true, true));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '#',
            value = {
                "'  defaultTopicPerm: pub' # line 4: unknown permission [pub]",
                "'  topicPerms: a=PUB' # line 4: a list is expected",
                "'  topicPerms: [a]' # line 4: [a] must have the form",
                "'  admin: maybe' # line 4: admin must be true or false",
                "'  whiteRemoteAddress: 10.0.0.0/8' # line 4: [10.0.0.0/8] is not an address pattern",
                "'  secretKey: *hunter2' # line 4: a value that starts with *",
                "'- {accessKey: account2, secretKey: short}' # line 4: an account needs the key secretKey",
                "'  accessKey: forgotten-dash' # line 4: accessKey appears twice",
                "'accounts: []' # line 4: accounts appears twice",
                "'  topicPerm: [a=DENY]' # line 4: unknown key, did you mean topicPerms?",
                "'topicPerms: [a=DENY]' # line 4: topicPerms does not belong here",
                "'  admin: tr\2ue' # line 4: the line has a control character",
                "'  secretKey: hunter2: x' # line 4: YAML syntax error",
                "'\tadmin: true' # line 4: YAML"
            })
    void faultsNameTheLineAndNeverTheSecret(String line, String message) {
        assertThatThrownBy(() -> read(ACCOUNT + line + "\n"))
                .hasMessageContaining(message)
                .hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '#',
            value = {
                "* # 1.2.3.4 ::1 # ",
                "10.0.0.1,10.0.0.3 # 10.0.0.1 10.0.0.3 # 10.0.0.2",
                "10.0.0.{1, 20} # 10.0.0.1 10.0.0.20 # 10.0.0.2",
                "10.0.0.3-9 # 10.0.0.3 10.0.0.4 10.0.0.8 10.0.0.9 # 10.0.0.2 10.0.0.10",
                "10.0.0-2.* # 10.0.0.0 10.0.2.255 # 10.0.3.0",
                "10.1.100-200.10-20 # 10.1.100.10 10.1.200.20 # 10.1.99.10 10.1.150.21",
                "10.1.6.*;10.2.*.* # 10.1.6.1 10.2.3.4 # 10.1.7.1",
                "10.1.* # 10.1.2.3 # 10.2.0.1",
                "10.1.*.7 # 10.1.2.7 # 10.1.2.8",
                "10.1.*.* # 10.1.200.3 # 10.10.0.1",
                "1050::5:600:300c:1-2a # 1050::5:600:300c:2a # 1050::5:600:300c:2b",
                "1050::5:600:*:* # 1050::5:600:1:2 # 1050::5:601:1:2"
            })
    void addressPatterns(String pattern, String inside, String outside) {
        AddressList list = AddressList.parse(String.join(",", AddressPattern.networks(pattern)));
        assertThat(inside.split(" ", -1)).allMatch(address -> list.contains(address + ":1"));
        assertThat(Objects.toString(outside, "").split(" ", -1)).noneMatch(address -> list.contains(address + ":1"));
    }

    @Test
    void brokenFileLeavesTheLastGoodAccounts() throws Exception {
        Path file = Files.writeString(directory.resolve("accounts.yml"), ACCOUNT);
        PlainAclFiles files = PlainAclFiles.open(BrokerConfig.reader()
                .flags(Map.of("aclFile", file.toString(), "brokerName", "b"))
                .build());
        Files.writeString(file, ACCOUNT + "  admin: [");
        assertThat(List.of(files.reload(), files.reload())).containsExactly(false, false);
        assertThat(files.current().users()).hasSize(1);

        Files.writeString(file, "accounts:\n");
        assertThat(List.of(files.reload(), files.reload(), files.reload())).containsExactly(false, true, false);
        assertThat(files.current().users()).isEmpty();
    }
}
