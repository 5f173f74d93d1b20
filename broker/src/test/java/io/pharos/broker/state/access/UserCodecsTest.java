package io.pharos.broker.state.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AclResource;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Seeded round trips of users through the wire, the log and the snapshot, and fuzzing of the bodies. */
class UserCodecsTest {
    private final Random random = new Random(1);

    private String text() {
        return "x"
                + random.ints(random.nextInt(8), 0, 8)
                        .mapToObj(i -> "a%-\"\\: \u8ba2".substring(i, i + 1))
                        .collect(Collectors.joining())
                + "x";
    }

    private <T> T any(T[] values, int amongFirst) {
        return values[random.nextInt(amongFirst)];
    }

    private List<AclEntry> entries() {
        return Stream.generate(() -> new AclEntry(
                        any(AclEntry.Policy.values(), 2),
                        random.nextInt(9) == 0
                                ? AclResource.EVERYTHING
                                : new AclResource(any(AclResource.Type.values(), 4), text(), random.nextBoolean()),
                        random.ints(3, 0, 8)
                                .mapToObj(i -> any(AclAction.values(), 8))
                                .collect(Collectors.toSet()),
                        List.of("10.0.0.0/8", "::1").subList(0, random.nextInt(3)),
                        random.nextBoolean()))
                .limit(random.nextInt(6))
                .toList();
    }

    @Test
    void bodiesRoundTripAndCorruptOnesAreRefused() {
        for (int round = 0; round < 2_000; round++) {
            UserDetails user = new UserDetails(
                    new UserInfo(text(), text(), random.nextBoolean(), random.nextBoolean()),
                    entries(),
                    text(),
                    random.nextLong(),
                    text(),
                    text());
            byte[] body = UserDetails.encodeAll(List.of(user));
            UserDetails decoded = UserDetails.decodeAll(ByteBuffer.wrap(body)).get(0);
            assertThat(decoded)
                    .usingRecursiveComparison()
                    .ignoringFields("entries")
                    .isEqualTo(user);
            assertThat(decoded.entries()).containsExactlyInAnyOrderElementsOf(user.entries());

            body[random.nextInt(body.length)] = (byte) "{}[]\",:0n".charAt(random.nextInt(9));
            Throwable refusal = catchThrowable(() -> UserDetails.decodeAll(ByteBuffer.wrap(body)));
            assertThat(refusal)
                    .satisfiesAnyOf(
                            none -> assertThat(none).isNull(),
                            some -> assertThat(some).isInstanceOf(RequestFailed.class));
        }
    }

    @Test
    void recordsAndSnapshotsGiveTheSameUsers() throws IOException {
        SecretCipher key = new SecretCipher(new Credential("key", "material"));
        UserTable table = new UserTable(key, () -> {});
        Map<String, StoredUser> expected = new HashMap<>();
        for (int round = 0; round < 1_000; round++) {
            String name = "user" + random.nextInt(50);
            if (random.nextInt(4) == 0) {
                expected.remove(name);
                table.apply(ByteBuffer.wrap(UserTable.delete(name)), round);
                continue;
            }
            StoredSecret previous = random.nextBoolean() ? null : StoredSecret.of(name, text(), null);
            expected.put(
                    name,
                    new StoredUser(
                            name,
                            random.nextBoolean(),
                            random.nextBoolean(),
                            StoredSecret.of(name, text(), key),
                            previous,
                            round,
                            entries()));
            table.apply(ByteBuffer.wrap(UserTable.put(expected.get(name))), round);
        }
        UserTable restored = new UserTable(key, () -> {});
        restored.restore(table.snapshot().encode());

        assertThat(restored.rows()).map(UserTable.Row::user).containsExactlyInAnyOrderElementsOf(expected.values());
        assertThat(restored.retainedBytes()).isEqualTo(table.retainedBytes());
        assertThat(restored.unreadable()).isZero();
        assertThat(key.decrypt("another user", key.encrypt("user", "secret"))).isNull();
    }
}
