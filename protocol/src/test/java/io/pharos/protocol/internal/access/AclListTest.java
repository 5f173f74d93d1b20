package io.pharos.protocol.internal.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class AclListTest {
    @Test
    void listedEntryWithoutAddressesHasTheEmptyListThatTheDashboardNeeds() {
        Acl acl = new Acl("shop", List.of(AclEntry.allow("Topic:orders", AclAction.PUB)));

        assertThat(new String(Acl.encodeAll(List.of(acl)), UTF_8)).contains("\"sourceIps\":[]");
        assertThat(new String(acl.encode(), UTF_8)).doesNotContain("sourceIps");
    }
}
