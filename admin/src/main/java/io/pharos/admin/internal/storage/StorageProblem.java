package io.pharos.admin.internal.storage;

import io.pharos.protocol.internal.storage.StorageStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A fault that a broker's storage status shows. */
public record StorageProblem(String problem, String remedy) {
    /** An upload of a full window may take this long. */
    private static final Duration UPLOAD_TIME = Duration.ofMinutes(15);

    private static final long MIB = 1 << 20;

    /** The faults that need no setting to be seen. */
    public static List<StorageProblem> of(StorageStatus status) {
        List<StorageProblem> problems = new ArrayList<>();
        long jump = status.clockJumpMillis();
        if (jump != 0) {
            problems.add(new StorageProblem(
                    "the clock has jumped " + Math.abs(jump) / 1_000 + " s " + (jump > 0 ? "ahead" : "back")
                            + ", and retention follows it after clockJumpHoldSeconds",
                    "if the clock is wrong, correct it before then"));
        }
        StorageStatus.Tier tier = status.tier();
        if (tier != null && !tier.problem().isEmpty()) {
            problems.add(new StorageProblem(
                    "tiered storage fails: " + tier.problem(),
                    "the broker retries, but rejects sends once its disk is full"));
        }
        if (tier != null && !tier.localExcess().isEmpty()) {
            problems.add(new StorageProblem(
                    tier.localExcess(), "shorten that window, or raise the limit and size the disk for it"));
        }
        return problems;
    }

    /** A group that keeps messages beyond their retention, or that a topic names in vain. */
    public static StorageProblem of(StorageStatus.Hold hold) {
        String group = hold.group();
        if (hold.groupMissing()) {
            return new StorageProblem(
                    "topic " + hold.topic() + " keeps no messages for group " + group + ", which does not exist here",
                    "run 'pharos group create " + group + "', or name the right groups with 'pharos topic update "
                            + hold.topic() + " --keep-for', or end the hold with '--keep-max-age off'");
        }
        return new StorageProblem(
                "group " + group + " holds "
                        + (hold.logBytes() == 0
                                ? "tiered storage"
                                : Math.floorDiv(hold.logBytes() - 1, MIB) + 1 + " MiB of the commit log")
                        + " beyond the retention: it has " + hold.messages() + " unread messages in topic "
                        + hold.topic() + ", and the oldest has waited "
                        + Duration.ofMillis(hold.ageMillis()).toHours() + " h of at most " + hold.maxAgeHours() + " h",
                "start its consumers, or let them catch up; if it is no longer needed, run 'pharos group delete "
                        + group + "'");
    }

    /** Uploads that hang report no error. */
    public static Optional<StorageProblem> ofUploadLag(StorageStatus status, Duration window) {
        return Optional.ofNullable(status.tier())
                .filter(tier -> tier.problem().isEmpty()
                        && tier.lagMillis() > window.plus(UPLOAD_TIME).toMillis())
                .map(tier -> new StorageProblem(
                        "a message has waited " + tier.lagMillis() / 1_000 + " s for its upload to tiered storage",
                        "unless the tier is new and catching up, check the connection to " + tier.url()
                                + " and its bandwidth"));
    }
}
