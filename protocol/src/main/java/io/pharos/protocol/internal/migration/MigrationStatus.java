package io.pharos.protocol.internal.migration;

import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The response to {@link GetMigrationStatus}.
 *
 * @param detail why the replica is not {@link Stage#READY}; may be empty
 * @param pops the unacknowledged pop messages of a replica that is {@link Stage#READY}
 */
public record MigrationStatus(Stage stage, String detail, List<Pops> pops) {

    /** How far a replica is. */
    public enum Stage {
        /** It does not follow an Apache RocketMQ master. */
        NOT_FOLLOWING,
        /** It is still copying or reading the log. */
        CATCHING_UP,
        /** It has all that its master had when the request arrived. */
        READY,
        /** It is the master, but not registered as such. */
        PROMOTED,
        /** It is the master. */
        MASTER
    }

    /**
     * The unacknowledged pop messages of one group in one topic.
     *
     * @param subscription {@code topic@group}
     * @param oldestPopMillis on the master's clock
     */
    public record Pops(String subscription, long count, long oldestPopMillis) {}

    public static MigrationStatus of(Stage stage, String detail) {
        return new MigrationStatus(stage, detail, List.of());
    }

    /** Whether the group can no longer return to the Apache RocketMQ master without loss. */
    public boolean hasTakenOver() {
        return stage == Stage.PROMOTED || stage == Stage.MASTER;
    }

    public byte[] encode() {
        return JsonMapper.STRICT.encode(this);
    }

    public static MigrationStatus decode(ByteBuffer body) {
        return JsonMapper.STRICT.decode("migration status", body, MigrationStatus.class);
    }
}
