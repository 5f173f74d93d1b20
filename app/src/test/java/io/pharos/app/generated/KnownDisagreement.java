package io.pharos.app.generated;

import static io.pharos.app.generated.History.any;

import io.pharos.app.generated.cluster.Topology;
import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.step.FinalSteps.CommitOpenTransactions;
import io.pharos.app.generated.step.FinalSteps.ConsumeAll;
import io.pharos.app.generated.step.GroupSteps.CopyOffsets;
import io.pharos.app.generated.step.GroupSteps.Resend;
import io.pharos.app.generated.step.GroupSteps.Reset;
import io.pharos.app.generated.step.GroupSteps.SetOffset;
import io.pharos.app.generated.step.MachineSteps.LoseMessages;
import io.pharos.app.generated.step.MachineSteps.MoveMaster;
import io.pharos.app.generated.step.MachineSteps.Restart;
import io.pharos.app.generated.step.MachineSteps.StartBroker;
import io.pharos.app.generated.step.MachineSteps.StopBroker;
import io.pharos.app.generated.step.PopSteps.Pop;
import io.pharos.app.generated.step.PopSteps.WhilePopWaits;
import io.pharos.app.generated.step.PullSteps.Fail;
import io.pharos.app.generated.step.PullSteps.Pull;
import io.pharos.app.generated.step.PullSteps.Seek;
import io.pharos.app.generated.step.Step;
import io.pharos.app.generated.step.TopicSteps.DeleteTopic;
import io.pharos.app.generated.step.TopicSteps.ExtendTopic;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Promises that the product is known to break. A run that meets one ends there, and does not fail. Each has an example
 * in {@link Examples} that must still disagree, so the fix of a fault has to remove its entry.
 */
enum KnownDisagreement {
    /** compatibility.md: running consumers read a recreated topic from its first message. */
    POLLING_CONSUMER_SKIPS_IN_RECREATED_TOPIC,

    /** The same promise. It holds only for a group's first push consumer, and under a master that has never changed. */
    PUSH_CONSUMER_SKIPS_IN_RECREATED_TOPIC,

    /** consumers.md: a commit stores an offset. A new consumer's start at the end is taken for a late commit of the deleted topic. */
    START_IN_RECREATED_TOPIC_IS_NOT_STORED,

    /** consumers.md, "After messages were lost", which lists this as a limit. */
    POLLING_CONSUMER_SKIPS_AFTER_LOSS,

    /** The same section: a consumer is moved back only if it is the first of its group to reach the first new master. */
    LATE_CONSUMER_SKIPS_AFTER_LOSS,

    /** pop.md: a resend reaches a group that pops. A retry waits in the topic of only one way of consuming. */
    RETRY_WAITS_FOR_THE_OTHER_WAY_OF_CONSUMING,

    /** compatibility.md: a recreated topic inherits nothing. */
    RETRY_OUTLIVES_ITS_TOPIC,

    /** concepts.md: the lag is the number of messages after the group's offset. It counts only the routed queues. */
    LAG_OMITS_REMOVED_QUEUE,

    /** cli.md: a reset moves a group in a topic. It leaves out the removed queues, which pops still read. */
    RESET_OMITS_REMOVED_QUEUE,

    /** pop.md: after a reset, pops continue at the new offset. A pull ends the reset before they have followed it. */
    PULL_HIDES_RESET_FROM_POPS,

    /** cli.md: a second resend sends only new dead letters. A promotion leaves its progress in a reset that never ends. */
    RESEND_REPEATS_AFTER_PROMOTION,

    /** pop.md: pops continue at a copied or committed offset. A waiting pop and a peek do not notice it. */
    WAITING_POP_AND_PEEK_MISS_MOVED_OFFSET,

    /** users.md: a new topic cannot read the old messages. A deletion succeeds without a broker group that is down. */
    DELETION_MISSES_STOPPED_BROKER_GROUP,

    /** consumers.md: a group that has offsets in a topic starts an added queue at its oldest message. */
    GROUP_STARTS_AT_END_ON_ADDED_BROKER_GROUP,

    /** cli.md: {@code topic create} creates a topic where it is missing. It gets the defaults there, not its settings. */
    EXTENDED_TOPIC_GETS_DEFAULT_SETTINGS;

    private static final Predicate<Step> POP = any(Pop.class, WhilePopWaits.class);
    private static final Predicate<Step> PULL = any(Pull.class, Seek.class, LoseMessages.class, ConsumeAll.class);
    private static final Predicate<Step> RETRY = any(Fail.class, Resend.class);
    private static final Predicate<Step> DELETION = any(DeleteTopic.class);
    private static final Predicate<Step> LOSS = any(LoseMessages.class);
    private static final Predicate<Step> NEW_MASTER = any(Restart.class, MoveMaster.class, StartBroker.class);

    private static boolean isSecondConsumer(Step step) {
        return step instanceof Pull pull && pull.member() == 2;
    }

    /** The first entry that explains why the last step of a run has broken a rule. */
    static Optional<KnownDisagreement> explaining(Rule rule, History run) {
        return Stream.of(values()).filter(known -> known.explains(rule, run)).findFirst();
    }

    /** Keep each condition narrow, because it also hides other faults that break the same rule. */
    private boolean explains(Rule rule, History run) {
        boolean staleConsumerSkips = (rule == Rule.PULL || rule == Rule.COMMIT) && run.hasStaleConsumer();
        boolean wrongPosition = Set.of(
                        Rule.START, Rule.PULL, Rule.COMMIT, Rule.POP, Rule.RECEIPT, Rule.PEEK, Rule.LONG_POLL, Rule.LAG)
                .contains(rule);
        return switch (this) {
            case POLLING_CONSUMER_SKIPS_IN_RECREATED_TOPIC ->
                staleConsumerSkips && run.isPolling() && run.has(DELETION);
            case PUSH_CONSUMER_SKIPS_IN_RECREATED_TOPIC ->
                staleConsumerSkips
                        && run.has(DELETION)
                        && (run.has(NEW_MASTER.or(KnownDisagreement::isSecondConsumer)) || run.hasAnywhere(LOSS));
            case START_IN_RECREATED_TOPIC_IS_NOT_STORED ->
                rule == Rule.COMMIT
                        && !run.hasStaleConsumer()
                        && run.group().application().fromLatest()
                        && run.hasAnywhere(DELETION);
            case POLLING_CONSUMER_SKIPS_AFTER_LOSS ->
                staleConsumerSkips && run.isPolling() && run.has(LOSS) && run.topology() != Topology.TWO_REGIONS;
            case LATE_CONSUMER_SKIPS_AFTER_LOSS ->
                staleConsumerSkips
                        && (run.has(LOSS, NEW_MASTER.or(KnownDisagreement::isSecondConsumer)) || run.hasTwoLosses());
            case RETRY_WAITS_FOR_THE_OTHER_WAY_OF_CONSUMING ->
                rule == Rule.RETRY && run.has(RETRY) && (run.group().pops() || run.hasAnywhere(POP));
            case RETRY_OUTLIVES_ITS_TOPIC -> rule == Rule.NO_OTHER_RETRY && run.has(RETRY) && run.hasAnywhere(DELETION);
            case LAG_OMITS_REMOVED_QUEUE -> rule == Rule.LAG && run.hasRemovedMessages();
            case RESET_OMITS_REMOVED_QUEUE -> wrongPosition && run.hasResetAfterRemoval();
            case PULL_HIDES_RESET_FROM_POPS ->
                wrongPosition && rule != Rule.PULL && rule != Rule.COMMIT && run.has(POP, any(Reset.class), PULL);
            case RESEND_REPEATS_AFTER_PROMOTION ->
                rule == Rule.DEAD_LETTERS
                        && run.topology() == Topology.TWO_REGIONS
                        && run.last() instanceof Resend
                        && run.hasAnywhere(LOSS);
            case WAITING_POP_AND_PEEK_MISS_MOVED_OFFSET ->
                (rule == Rule.LONG_POLL || rule == Rule.PEEK)
                        && run.has(POP, any(CopyOffsets.class, SetOffset.class).or(PULL));
            case DELETION_MISSES_STOPPED_BROKER_GROUP ->
                Set.of(Rule.TOPIC, Rule.SEND, Rule.ARRIVAL).contains(rule)
                        && run.has(any(StopBroker.class), DELETION)
                        && any(StartBroker.class, CommitOpenTransactions.class).test(run.last());
            case GROUP_STARTS_AT_END_ON_ADDED_BROKER_GROUP ->
                rule == Rule.START && run.group().application().fromLatest() && run.hasAnywhere(any(ExtendTopic.class));
            case EXTENDED_TOPIC_GETS_DEFAULT_SETTINGS ->
                rule == Rule.TOPIC && run.last() instanceof ExtendTopic extend && !extend.withOptions();
        };
    }
}
