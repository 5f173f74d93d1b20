package io.pharos.app.generated;

import static io.pharos.app.generated.History.any;

import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.step.FinalSteps.CommitOpenTransactions;
import io.pharos.app.generated.step.MachineSteps.StartBroker;
import io.pharos.app.generated.step.MachineSteps.StopBroker;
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
    /** users.md: a new topic cannot read the old messages. A deletion succeeds without a broker group that is down. */
    DELETION_MISSES_STOPPED_BROKER_GROUP,

    /** consumers.md: a group that has offsets in a topic starts an added queue at its oldest message. */
    GROUP_STARTS_AT_END_ON_ADDED_BROKER_GROUP,

    /** cli.md: {@code topic create} creates a topic where it is missing. It gets the defaults there, not its settings. */
    EXTENDED_TOPIC_GETS_DEFAULT_SETTINGS;

    private static final Predicate<Step> DELETION = any(DeleteTopic.class);

    /** The first entry that explains why the last step of a run has broken a rule. */
    static Optional<KnownDisagreement> explaining(Rule rule, History run) {
        return Stream.of(values()).filter(known -> known.explains(rule, run)).findFirst();
    }

    /** Keep each condition narrow, because it also hides other faults that break the same rule. */
    private boolean explains(Rule rule, History run) {
        return switch (this) {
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
