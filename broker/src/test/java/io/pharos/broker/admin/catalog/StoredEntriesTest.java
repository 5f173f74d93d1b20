package io.pharos.broker.admin.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The fields of catalog entries that Pharos 1.3 lacks keep their meaning. Never regenerate the stored file. */
class StoredEntriesTest {
    private static final String RIGHT = "right Custom Topic:orders";

    private static Entry stored(String name) throws IOException {
        Properties entries = new Properties();
        try (InputStream file = StoredEntriesTest.class.getResourceAsStream("/formats/catalog-entries.properties")) {
            entries.load(file);
        }
        byte[] bytes = HexFormat.of().parseHex(entries.getProperty(name));
        Entry entry = Entry.decode(bytes);
        assertThat(entry.encode()).isEqualTo(bytes);
        return entry;
    }

    @Test
    void topicNamesTheGroupsThatItsCommandsHaveMissed() throws IOException {
        Entry topic = stored("topic");

        assertThat(ChangeTag.absentIn(topic.groupsIn(Entry.DELETED))).containsExactly("b");
        assertThat(topic.unconfirmedFor(ChangeTag.READ_QUEUES)).containsExactly("b");
    }

    @Test
    void missedGrantAddsOnlyItsOwnAction() throws IOException {
        Entry user = stored("user");
        Entry beforeTheGrant =
                new Entry(user.key(), new TreeMap<>(Map.of(RIGHT, user.fields().get("~replaced " + RIGHT))));
        Map<String, String> rights = new HashMap<>(Map.of(RIGHT, "true Sub "));

        RightChanges.repeat(beforeTheGrant, user, rights, null);

        assertThat(rights).containsExactly(Map.entry(RIGHT, "true Pub,Sub "));
    }

    @Test
    void stampsKeepTheirKeysOnTheNameServers() {
        assertThat(Set.of(NoteKeys.STAMPS, NoteKeys.LATEST, NoteKeys.removal("broker-b")))
                .containsExactlyInAnyOrder("PHAROS_STAMPS", "latest", "removed:broker-b");
        assertThat(NoteKeys.millisOf("1798900000000")).hasValue(1_798_900_000_000L);
    }
}
