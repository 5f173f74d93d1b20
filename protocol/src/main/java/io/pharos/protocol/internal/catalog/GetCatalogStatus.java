package io.pharos.protocol.internal.catalog;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;

/**
 * GET_CATALOG_STATUS (31270): how a broker takes part in the catalog of cluster-wide changes. An extension.
 *
 * <p>Responses: 0 with a {@link Status} in JSON.
 *
 * @param sync whether the broker first catches up with the other masters, for up to two seconds
 * @param withExclusions whether the response has {@link Details}, which needs the right to list topics
 */
public record GetCatalogStatus(boolean sync, boolean withExclusions) implements HeaderRequest {
    public static final RequestSpec<GetCatalogStatus> SPEC =
            HeaderMapper.spec(31_270, "GET_CATALOG_STATUS", GetCatalogStatus.class);

    /** The entry of a broker's runtime info that says why it is behind. It is absent otherwise. */
    public static final String BEHIND_KEY = "pharosCatalogBehind";

    /** The entry of a broker's runtime info with the number of its {@link Conflict}s. It is absent without any. */
    public static final String CONFLICTS_KEY = "pharosCatalogConflicts";

    /** Part of the remark with which a broker refuses a subject whose change it lacks. */
    public static final String NOT_CAUGHT_UP = "this broker has not caught up yet";

    /**
     * What only an operator brings to a group.
     *
     * @param excludedTopics those that an operator has placed only on other groups
     * @param laterTopics those that were created for the cluster, but without this group
     * @param removals those that wait for {@link RepeatRemovals}
     * @param isCurrent whether the broker has compared its catalog with every member that may have a change for it
     * @param isBusy whether it has not finished catching up in time
     * @param conflicts the changes that wait for {@link ResolveConflict}
     */
    public record Details(
            List<String> excludedTopics,
            List<String> laterTopics,
            List<Removal> removals,
            boolean isCurrent,
            boolean isBusy,
            List<Conflict> conflicts) {
        public static final Details NONE = new Details(List.of(), List.of(), List.of(), false, false, List.of());
    }

    /**
     * A missed change that would destroy more than its operator has agreed to.
     *
     * @param stamp identifies the change
     * @param change such as {@code the deletion of topic orders}
     * @param reason why the group does not apply it
     * @param ifApplied what the group loses by the change
     * @param ifKept what it keeps otherwise
     */
    public record Conflict(
            boolean isGroup, String name, long stamp, String change, String reason, String ifApplied, String ifKept) {

        public String describe() {
            return change + " waits for a decision, because " + reason + ". --apply " + ifApplied + "; --keep "
                    + ifKept;
        }

        /** The arguments that name it on the command line. */
        public String arguments() {
            return (isGroup ? "--group " : "--topic ") + name;
        }
    }

    /** Why a broker fetches nothing from a group. */
    public record Obstacle(String group, String reason) {}

    /** The deletion of a topic or consumer group, or a purge. Messages that were stored after {@code millis} stay. */
    public record Removal(boolean isGroup, String name, boolean isPurge, long millis) {

        public String describe() {
            return isPurge
                    ? "purge topic " + name + " before " + Instant.ofEpochMilli(millis + 1)
                    : isGroup
                            ? "delete group " + name + " with its offsets"
                            : "delete topic " + name + " with its messages";
        }
    }

    /**
     * The response.
     *
     * @param enabled whether the broker records changes
     * @param ids of its catalog; none before the first change, and several if the first commands ran at the same time
     * @param nextMillis the time for the next change's stamp
     * @param digest equal on brokers with equal catalogs
     * @param followers the broker groups that are known to catch up by themselves
     * @param obstacles the groups from which this broker has failed to fetch
     */
    public record Status(
            boolean enabled,
            List<String> ids,
            long nextMillis,
            long digest,
            List<String> followers,
            List<Obstacle> obstacles,
            Details details) {
        public byte[] encode() {
            return JsonMapper.STRICT.encode(this);
        }

        public static Status decode(ByteBuffer body) {
            return JsonMapper.STRICT.decode("catalog status", body, Status.class);
        }
    }
}
