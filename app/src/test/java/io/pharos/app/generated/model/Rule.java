package io.pharos.app.generated.model;

import java.util.Objects;
import java.util.function.Supplier;

/** The promises that the model checks, each with the page of the manual that makes it. */
public enum Rule {
    REQUEST("A valid request or command succeeds.", "reference/response-codes.md"),
    SEND("A message gets the next offset of its queue, and stays there.", "start/concepts.md"),
    DEDUPLICATION("A repeat within the window gets the first message's receipt.", "applications/deduplication.md"),
    ARRIVAL("A waiting message arrives once, when it is due, and never early.", "applications/timed-messages.md"),
    RECALL("A recall succeeds if its message is pending, and not after it.", "applications/timed-messages.md"),
    TIMER_NAME(
            "A send or a cancellation ends the pending timer of its name, and no other.",
            "applications/timed-messages.md"),
    TRANSACTION("A transaction is open until its first decision, which holds.", "applications/transactions.md"),
    START(
            "A consumer starts at its group's offset, or else after the group's first subscription.",
            "applications/consumers.md"),
    PULL("A pull delivers the messages at the consumer's position, and skips none.", "applications/consumers.md"),
    COMMIT("A commit moves the group's offset, unless it would undo a reset.", "applications/consumers.md"),
    POP("A pop delivers what the group is owed, with its retry count.", "applications/pop.md"),
    HANDOVER("A group reads a queue by pull or by pop, never by both at once.", "applications/pop.md"),
    KEY_TURNS("Only the first unfinished messages of a key are delivered.", "applications/keys.md"),
    RUNS("A run is no longer than its consumer accepts, and is acknowledged in order.", "reference/keys.md"),
    CARRIED_ACKS("A pop confirms its acknowledgements if all are valid.", "reference/protocol-extensions.md"),
    ORDER("A key's messages are processed in the order of their sends, wherever the key moves.", "operations/order.md"),
    BROADCAST("Each client receives every message that is stored after it has subscribed.", "applications/keys.md"),
    RECEIPT("A receipt is valid until its invisible time ends.", "applications/pop.md"),
    PEEK("A peek shows what a pop would deliver.", "applications/pop.md"),
    LONG_POLL("A long poll ends once a message is owed.", "applications/pop.md"),
    RETRY("A retry or a resent dead letter reaches its group.", "start/concepts.md"),
    NO_OTHER_RETRY("A retry topic delivers only what its group is owed.", "reference/compatibility.md"),
    DEAD_LETTERS("A message without retries left is a dead letter until it is resent.", "start/cli.md"),
    PAUSE("A paused group receives nothing.", "operations/repairs.md"),
    REPAIR("A repair does what its preview has shown, and nothing else.", "operations/repairs.md"),
    LAG("A group's offsets and lag show what it is owed.", "start/concepts.md"),
    TOPIC("A topic's description and route show its settings and messages.", "start/cli.md"),
    MEMBERS("A command reports each broker group that it has missed.", "cluster/nameserver.md"),
    STORE("A store is its group's identity, and its offsets count in no other.", "cluster/nameserver.md"),
    KEYS("A key stays with its broker group while that is a member.", "cluster/nameserver.md"),
    ROUTE("A route sends producers only to queues that accept writes.", "cluster/nameserver.md"),
    LOOKUP("A search finds the messages that the topic has, and no others.", "start/cli.md"),
    PRIORITY("A pop is filled from the highest priority down.", "applications/priorities.md"),
    LANES("Each message goes to exactly one of a base group and its lanes.", "applications/lanes.md"),
    OWED(
            "A change of a group is refused, or keeps every message that the group is owed.",
            "reference/consumer-groups.md"),
    FILTER("A filter selects exactly the messages that match it.", "applications/filters.md"),
    TRACE("A trace shows the stored messages, and where each is for a group.", "applications/tracing.md"),
    LITE(
            "A lite topic is delivered in order to its subscriber, one delivery at a time.",
            "applications/lite-topics.md"),
    RETENTION("A message expires after its retention, and never early.", "cluster/storage.md"),
    EXPIRY("A message is delivered until its time to live has passed, and never after it.", "applications/expiry.md"),
    HOLD("A group's unread message is kept until its maximum age, and no longer.", "cluster/storage.md"),
    TIER("Tiered storage has every object that was uploaded.", "cluster/tiered-storage.md"),
    RIGHTS("The most specific entry of an enabled user decides, at once.", "security/users.md"),
    QUOTA("A quota is kept, and rejects no request within it.", "security/quotas.md"),
    DRAIN("A drain waits for unconsumed and waiting messages.", "operations/drain.md"),
    HEALTH("The doctor finds the servers that are down, and nothing else.", "start/cli.md");

    private final String promise;
    private final String page;

    Rule(String promise, String page) {
        this.promise = promise;
        this.page = page;
    }

    /** The page, relative to the manual's directory. */
    public String page() {
        return page;
    }

    /** Throws a {@link Disagreement} with a description of the fault, unless a condition holds. */
    public void check(boolean holds, Supplier<String> fault) {
        if (!holds) {
            throw broken(fault.get());
        }
    }

    /** Throws a {@link Disagreement} unless the product's value equals the model's. */
    public <T> void expect(String subject, T actual, T expected) {
        check(Objects.equals(actual, expected), () -> subject + ": " + actual + ", but the model has " + expected);
    }

    public Disagreement broken(String fault) {
        return new Disagreement(this, fault + "\n" + promise + " See docs/" + page);
    }
}
