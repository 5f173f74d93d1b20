package io.pharos.protocol.internal.migration;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * GET_MIGRATION_STATUS (31220): a slave of an Apache RocketMQ master catches up, and reports whether it could take
 * over. It is never handled during a {@link TakeOverGroup}. Responses: 0 with a {@link MigrationStatus}.
 */
public record GetMigrationStatus() implements HeaderRequest {
    public static final RequestSpec<GetMigrationStatus> SPEC =
            HeaderMapper.spec(31_220, "GET_MIGRATION_STATUS", GetMigrationStatus.class);
}
