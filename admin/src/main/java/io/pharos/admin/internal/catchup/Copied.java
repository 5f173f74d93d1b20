package io.pharos.admin.internal.catchup;

import java.util.List;

/**
 * What a {@link CatchUp} creates, and what keeps its own settings on the target. It is the commands' JSON output.
 *
 * @param changes the updates, deletions and purges, such as {@code delete user shop}
 */
public record Copied(
        List<String> topics,
        List<String> groups,
        List<String> differingTopics,
        List<String> quotas,
        List<String> users,
        List<String> differingUsers,
        List<String> retentionNotCopied,
        List<String> changes) {}
