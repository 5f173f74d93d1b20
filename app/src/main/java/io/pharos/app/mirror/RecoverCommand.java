package io.pharos.app.mirror;

import io.pharos.admin.internal.mirror.Mirror;
import io.pharos.admin.internal.mirror.TailRecovery;
import io.pharos.app.cli.DestructiveCommand;
import io.pharos.app.cli.Table;
import io.pharos.app.message.MessageText;
import io.pharos.protocol.internal.mirror.GetMirrorStatus;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos mirror recover}. */
@Command(
        name = "recover",
        description = "Lists the messages that a lost region had not copied, sends them again, or discards them.",
        footer =
                "The replicas of that region save them when they return. Sent messages get new offsets, after the newer ones.")
final class RecoverCommand extends DestructiveCommand {
    @Parameters(index = "0", paramLabel = "BROKER", description = "The group's brokerName.")
    private String broker = "";

    @Option(
            names = "--resend",
            description = "Sends the messages to the group's master, and then deletes the saved ones.")
    private boolean resend;

    @Option(names = "--discard", description = "Deletes the saved messages without sending them. Asks first.")
    private boolean discard;

    @Option(
            names = "--skip",
            paramLabel = "ID",
            split = ",",
            description = "Leaves out the messages with these ids, such as timed ones whose recall was refused.")
    private Set<String> skipped = new HashSet<>();

    @Option(
            names = "--skip-topic",
            paramLabel = "TOPIC",
            split = ",",
            description = "Leaves out the messages and retries of these topics.")
    private Set<String> skippedTopics = new HashSet<>();

    @Option(
            names = "--force",
            description = "Also sends to topics that were deleted and created again after the promotion.")
    private boolean force;

    @Option(names = "--limit", paramLabel = "COUNT", description = "How many messages to show. Default: 20.")
    private int limit = 20;

    @Override
    protected int run() throws IOException {
        if ((resend && discard) || limit < 0) {
            throw usage(limit < 0 ? "--limit must be 0 or more" : "give either --resend or --discard");
        }
        boolean skips = !skipped.isEmpty() || !skippedTopics.isEmpty();
        if (discard && skips) {
            throw usage("--discard deletes all saved messages; give --skip and --skip-topic with --resend");
        }
        Mirror mirror = MirrorCommand.find(admin(), broker, output()).value().get(0);
        mirror.statuses().forEach((address, status) -> {
            if (status.role() == GetMirrorStatus.Role.STANDBY
                    && !status.problem().isEmpty()) {
                warnOfMore(address, "does not follow the master yet");
            }
        });
        mirror.failures().keySet().forEach(address -> warnOfMore(address, "does not respond"));
        if (mirror.failures().isEmpty()
                && mirror.statuses().values().stream()
                        .allMatch(status -> mirror.isActive(status.report().region()))) {
            output().notice(
                            "warning: no replica of the other region was found; they save their messages when they return");
        }
        TailRecovery recovery = new TailRecovery(admin(), mirror, skipped, skippedTopics);
        TailRecovery.Listing listing = recovery.list(resend || discard ? 0 : limit);
        if (!output().isJson()) {
            print(listing);
        }
        if ((listing.messages() > 0 || skips) && (resend || discard)) {
            if (resend) {
                if (!force) {
                    listing.requireNoDeletedTopics();
                }
                recovery.resend(listing);
            } else {
                confirm("discard " + listing.messages() + " messages of " + broker);
            }
            recovery.delete();
            output().line((resend ? "Sent " : "Discarded ") + listing.messages() + " messages.");
        }
        if (output().isJson()) {
            output().json(new TreeMap<>(Map.of("saved", listing, "resent", resend, "discarded", discard)));
        }
        return DONE;
    }

    private void warnOfMore(String address, String problem) {
        output().notice("warning: " + address + " " + problem
                + ", and may have more messages, or further copies of these");
    }

    private void print(TailRecovery.Listing listing) {
        if (listing.messages() == 0) {
            output().line("No replica of " + broker + " has saved messages.");
            return;
        }
        Table topics = new Table("TOPIC", "MESSAGES");
        listing.topics().forEach(topics::row);
        output().table(topics);
        if (!listing.first().isEmpty()) {
            output().line("");
            MessageText.table(output(), listing.first(), listing.messages() > limit ? limit : -1);
        }
    }
}
