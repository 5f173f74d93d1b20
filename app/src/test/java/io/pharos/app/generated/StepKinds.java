package io.pharos.app.generated;

import static io.pharos.app.generated.Feature.DEDUPLICATION;
import static io.pharos.app.generated.Feature.GROUP_CHANGES;
import static io.pharos.app.generated.Feature.LOSSES;
import static io.pharos.app.generated.Feature.OFFSET_CHANGES;
import static io.pharos.app.generated.Feature.POP;
import static io.pharos.app.generated.Feature.PULL;
import static io.pharos.app.generated.Feature.RESTARTS;
import static io.pharos.app.generated.Feature.RETRIES;
import static io.pharos.app.generated.Feature.TOPIC_CHANGES;
import static io.pharos.app.generated.Feature.WAITING_MESSAGES;
import static io.pharos.app.generated.StepKind.kind;

import io.pharos.app.generated.cluster.Topology;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.step.GroupSteps.CopyOffsets;
import io.pharos.app.generated.step.GroupSteps.CreateGroup;
import io.pharos.app.generated.step.GroupSteps.DeleteGroup;
import io.pharos.app.generated.step.GroupSteps.Resend;
import io.pharos.app.generated.step.GroupSteps.Reset;
import io.pharos.app.generated.step.GroupSteps.SetOffset;
import io.pharos.app.generated.step.GroupSteps.SetRetryPolicy;
import io.pharos.app.generated.step.MachineSteps.Advance;
import io.pharos.app.generated.step.MachineSteps.LoseMessages;
import io.pharos.app.generated.step.MachineSteps.MoveMaster;
import io.pharos.app.generated.step.MachineSteps.RecoverSendBack;
import io.pharos.app.generated.step.MachineSteps.Restart;
import io.pharos.app.generated.step.MachineSteps.StartBroker;
import io.pharos.app.generated.step.MachineSteps.StopBroker;
import io.pharos.app.generated.step.MembershipSteps.AddBroker;
import io.pharos.app.generated.step.MembershipSteps.AttemptWhileDown;
import io.pharos.app.generated.step.MembershipSteps.RemoveBroker;
import io.pharos.app.generated.step.MembershipSteps.SendAcrossOutage;
import io.pharos.app.generated.step.PopSteps.Acknowledge;
import io.pharos.app.generated.step.PopSteps.AcknowledgeAll;
import io.pharos.app.generated.step.PopSteps.Pop;
import io.pharos.app.generated.step.PopSteps.PopWithAcks;
import io.pharos.app.generated.step.PopSteps.Postpone;
import io.pharos.app.generated.step.PopSteps.WhilePopWaits;
import io.pharos.app.generated.step.ProducerSteps.Decide;
import io.pharos.app.generated.step.ProducerSteps.Recall;
import io.pharos.app.generated.step.ProducerSteps.RepeatSend;
import io.pharos.app.generated.step.ProducerSteps.SendBatch;
import io.pharos.app.generated.step.ProducerSteps.SendDelayed;
import io.pharos.app.generated.step.ProducerSteps.SendHalf;
import io.pharos.app.generated.step.ProducerSteps.SendSingly;
import io.pharos.app.generated.step.ProducerSteps.SendTimed;
import io.pharos.app.generated.step.ProducerSteps.SendWithKey;
import io.pharos.app.generated.step.PullSteps.CommitLate;
import io.pharos.app.generated.step.PullSteps.Fail;
import io.pharos.app.generated.step.PullSteps.Pull;
import io.pharos.app.generated.step.PullSteps.PullRetries;
import io.pharos.app.generated.step.PullSteps.Seek;
import io.pharos.app.generated.step.PullSteps.StopConsumer;
import io.pharos.app.generated.step.RepairSteps.DropLetter;
import io.pharos.app.generated.step.RepairSteps.Forget;
import io.pharos.app.generated.step.RepairSteps.Purge;
import io.pharos.app.generated.step.RepairSteps.ReadAroundPause;
import io.pharos.app.generated.step.RepairSteps.ResendByKey;
import io.pharos.app.generated.step.RepairSteps.ResetQueue;
import io.pharos.app.generated.step.RepairSteps.Skip;
import io.pharos.app.generated.step.ReturnAfterAbsence;
import io.pharos.app.generated.step.Step;
import io.pharos.app.generated.step.Step.Reading;
import io.pharos.app.generated.step.Step.Sending;
import io.pharos.app.generated.step.StoreSteps;
import io.pharos.app.generated.step.TimerSteps.CancelByName;
import io.pharos.app.generated.step.TimerSteps.ListTimerNames;
import io.pharos.app.generated.step.TimerSteps.SetTimer;
import io.pharos.app.generated.step.TopicSteps.CreateTopic;
import io.pharos.app.generated.step.TopicSteps.DeleteTopic;
import io.pharos.app.generated.step.TopicSteps.ExtendTopic;
import io.pharos.app.generated.step.TopicSteps.ResizeTopic;
import io.pharos.app.generated.step.TopicSteps.SetDedupWindow;
import io.pharos.app.generated.step.ViewSteps.DescribeGroup;
import io.pharos.app.generated.step.ViewSteps.DescribeTopic;
import io.pharos.app.generated.step.ViewSteps.FindMessage;
import io.pharos.app.generated.step.ViewSteps.ListDeadLetters;
import io.pharos.app.generated.step.ViewSteps.ListOpenTransactions;
import io.pharos.app.generated.step.ViewSteps.Peek;
import io.pharos.app.generated.step.ViewSteps.QueryOffset;
import io.pharos.app.generated.step.ViewSteps.RunDoctor;
import io.pharos.app.generated.step.World;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.BatchAck;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.CloneGroupOffset;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.GetAllConsumerOffset;
import io.pharos.protocol.broker.GetAllGroupConfig;
import io.pharos.protocol.broker.GetAllTopicConfig;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.GetTopicStatsInfo;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.InvokeBrokerToResetOffset;
import io.pharos.protocol.broker.PeekMessage;
import io.pharos.protocol.broker.PollingInfo;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.QueryMessage;
import io.pharos.protocol.broker.RecallMessage;
import io.pharos.protocol.broker.SearchOffsetByTimestamp;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.UnregisterClient;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.extension.FindWaitingMessages;
import io.pharos.protocol.extension.ListTransactions;
import io.pharos.protocol.extension.ResolveTransaction;
import io.pharos.protocol.internal.group.DropDeadLetters;
import io.pharos.protocol.internal.group.ForgetTopic;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.group.GetResentLetters;
import io.pharos.protocol.internal.group.MarkResentLetters;
import io.pharos.protocol.internal.group.PurgeTopic;
import io.pharos.protocol.internal.group.SkipMessage;
import io.pharos.protocol.internal.mirror.GetMirrorStatus;
import io.pharos.protocol.internal.mirror.SwitchRegion;
import io.pharos.protocol.internal.roster.ChangeBrokerRoster;
import io.pharos.protocol.internal.roster.GetBrokerRoster;
import io.pharos.protocol.internal.timer.CancelTimer;
import io.pharos.protocol.internal.timer.ListPendingTimers;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.namesrv.RegisterBroker;
import io.pharos.protocol.namesrv.UnregisterBroker;
import java.util.List;
import java.util.stream.Stream;

/** All steps that programs are made of. A feature adds its own here. */
final class StepKinds {
    static final List<StepKind> ALL = Stream.of(
                    producers(),
                    consumers(),
                    operators(),
                    repairs(),
                    machines(),
                    stores(),
                    membership(),
                    views(),
                    FeatureKinds.ALL)
            .flatMap(List::stream)
            .toList();

    private StepKinds() {}

    private static List<StepKind> producers() {
        return List.of(
                kind(SendSingly.class, 16, dice -> new SendSingly(dice.queue(), dice.between(1, 4)), SendMessage.SHORT),
                kind(
                        SendBatch.class,
                        8,
                        dice -> new SendBatch(dice.queue(), dice.oneOf(2, 3, 6, 20)),
                        SendMessage.BATCH),
                kind(SendWithKey.class, 6, dice -> new SendWithKey(dice.queue(), "k" + dice.between(1, 2)))
                        .of(DEDUPLICATION),
                kind(SendDelayed.class, 6, dice -> new SendDelayed(dice.queue(), dice.between(1, 3)))
                        .of(WAITING_MESSAGES),
                kind(SendTimed.class, 6, dice -> new SendTimed(dice.queue(), dice.between(1, 8)))
                        .of(WAITING_MESSAGES),
                kind(SendHalf.class, 6, dice -> new SendHalf(dice.queue()), ResolveTransaction.SPEC)
                        .of(WAITING_MESSAGES),
                kind(RepeatSend.class, 6, dice -> new RepeatSend(dice.age()))
                        .of(DEDUPLICATION)
                        .needs(Sending.class),
                kind(Recall.class, 4, dice -> new Recall(dice.age()), RecallMessage.SPEC)
                        .of(WAITING_MESSAGES)
                        .needs(SendTimed.class),
                kind(SetTimer.class, 10, dice -> new SetTimer(dice.queue(), timerName(dice), dice.between(1, 8)))
                        .of(WAITING_MESSAGES),
                kind(CancelByName.class, 4, dice -> new CancelByName(dice.topic(), timerName(dice)), CancelTimer.SPEC)
                        .of(WAITING_MESSAGES)
                        .needs(SetTimer.class, SetTimer.class),
                kind(
                                ListTimerNames.class,
                                2,
                                dice -> new ListTimerNames(dice.topic(), dice.oneOf(1, 2, 100)),
                                ListPendingTimers.SPEC)
                        .of(WAITING_MESSAGES)
                        .needs(SetTimer.class),
                kind(Decide.class, 6, dice -> new Decide(dice.age(), dice.chance(70)), EndTransaction.SPEC)
                        .of(WAITING_MESSAGES)
                        .needs(SendHalf.class));
    }

    private static String timerName(Dice dice) {
        return "t" + dice.between(1, 2);
    }

    private static List<StepKind> consumers() {
        return List.of(
                kind(
                                Pull.class,
                                20,
                                dice -> new Pull(
                                        dice.group(),
                                        dice.member(),
                                        dice.queue(),
                                        dice.oneOf(1, 3, 32),
                                        dice.chance(60)),
                                PullMessage.SPEC,
                                PullMessage.LITE,
                                HeartBeat.SPEC,
                                GetMaxOffset.SPEC)
                        .of(PULL)
                        .needs(Sending.class),
                kind(
                                CommitLate.class,
                                6,
                                dice -> new CommitLate(dice.group(), dice.member(), dice.queue()),
                                UpdateConsumerOffset.SPEC)
                        .of(PULL),
                kind(Seek.class, 4, dice -> new Seek(dice.group(), dice.member(), dice.queue(), dice.percent()))
                        .of(PULL),
                kind(
                                StopConsumer.class,
                                4,
                                dice -> new StopConsumer(dice.group(), dice.member()),
                                UnregisterClient.SPEC)
                        .of(PULL),
                kind(Fail.class, 10, dice -> new Fail(dice.group(), dice.age(), dice.flip()), SendBack.SPEC)
                        .of(RETRIES)
                        .needs(Pull.class),
                kind(PullRetries.class, 6, dice -> new PullRetries(dice.group()))
                        .of(RETRIES),
                kind(Pop.class, 16, StepKinds::pop, PopMessage.SPEC).of(POP).needs(Sending.class),
                kind(Acknowledge.class, 8, dice -> new Acknowledge(dice.group(), dice.age()), AckMessage.SPEC)
                        .of(POP)
                        .needs(Pop.class),
                kind(AcknowledgeAll.class, 4, dice -> new AcknowledgeAll(dice.group(), dice.age()), BatchAck.SPEC)
                        .of(POP)
                        .needs(Pop.class),
                kind(
                                Postpone.class,
                                6,
                                dice -> new Postpone(dice.group(), dice.age(), dice.oneOf(1, 5), dice.flip()),
                                ChangeInvisibleTime.SPEC)
                        .of(POP)
                        .needs(Pop.class),
                kind(
                                PopWithAcks.class,
                                6,
                                dice -> new PopWithAcks(
                                        dice.group(), dice.queue(), dice.oneOf(1, 2, 100), dice.oneOf(1, 32, 100)))
                        .of(POP)
                        .needs(Pop.class),
                kind(WhilePopWaits.class, 3, StepKinds::whilePopWaits, PollingInfo.SPEC)
                        .of(POP));
    }

    /** Where the order of the queues is open, the step pops until none is left, so it takes many at once. */
    private static Pop pop(Dice dice) {
        boolean allQueues = dice.chance(45);
        int max = allQueues && !dice.has(Feature.PRIORITIES) ? dice.oneOf(32, 100) : dice.oneOf(1, 3, 32, 100);
        return new Pop(dice.group(), dice.queue(), allQueues, max, dice.chance(40));
    }

    private static WhilePopWaits whilePopWaits(Dice dice) {
        String group = dice.group();
        QueueRef queue = dice.queue();
        Step meanwhile = dice.any(List.of(
                new SendBatch(queue, 3),
                new Decide(dice.age(), true),
                new Reset(group, queue.topic(), Reset.Target.EARLIEST),
                new SetOffset(group, queue, dice.percent()),
                new CopyOffsets(dice.otherGroup(group), group, queue.topic())));
        return new WhilePopWaits(group, queue, meanwhile);
    }

    private static List<StepKind> operators() {
        return List.of(
                kind(
                        CreateTopic.class,
                        1,
                        dice -> createTopic(dice, dice.topic()),
                        io.pharos.protocol.broker.CreateTopic.SPEC),
                kind(ExtendTopic.class, 12, dice -> new ExtendTopic(dice.topic(), dice.chance(90)))
                        .showsIn(Sending.class, Reading.class)
                        .only(Topology.TWO_GROUPS),
                kind(ResizeTopic.class, 3, dice -> new ResizeTopic(dice.topic(), dice.between(1, 4)))
                        .of(TOPIC_CHANGES)
                        .needs(Reading.class, StopConsumer.class)
                        .showsIn(Sending.class, Reading.class),
                kind(SetDedupWindow.class, 2, dice -> new SetDedupWindow(dice.topic(), dice.oneOf(0, 3, 10)))
                        .of(DEDUPLICATION),
                kind(
                                DeleteTopic.class,
                                4,
                                dice -> new DeleteTopic(dice.topic()),
                                GetBrokerRoster.SPEC,
                                DeleteTopicInBroker.SPEC,
                                io.pharos.protocol.namesrv.DeleteTopic.SPEC)
                        .of(TOPIC_CHANGES)
                        .needs(Reading.class)
                        .showsIn(Sending.class, Sending.class, Reading.class),
                kind(
                        CreateGroup.class,
                        1,
                        dice -> createGroup(dice, dice.group()),
                        io.pharos.protocol.broker.CreateGroup.SPEC),
                kind(SetRetryPolicy.class, 2, dice -> new SetRetryPolicy(dice.group(), dice.between(0, 2)))
                        .of(GROUP_CHANGES),
                kind(
                                DeleteGroup.class,
                                2,
                                dice -> new DeleteGroup(dice.group()),
                                io.pharos.protocol.broker.DeleteGroup.SPEC)
                        .of(GROUP_CHANGES)
                        .needs(Reading.class)
                        .showsIn(Reading.class),
                kind(
                                Reset.class,
                                5,
                                dice -> new Reset(dice.group(), dice.topic(), dice.any(List.of(Reset.Target.values()))),
                                InvokeBrokerToResetOffset.SPEC,
                                SearchOffsetByTimestamp.SPEC)
                        .of(OFFSET_CHANGES)
                        .needs(Reading.class)
                        .showsIn(Reading.class, Reading.class),
                kind(CopyOffsets.class, 4, StepKinds::copyOffsets, CloneGroupOffset.SPEC)
                        .of(OFFSET_CHANGES)
                        .showsIn(Reading.class),
                kind(SetOffset.class, 4, dice -> new SetOffset(dice.group(), dice.queue(), dice.percent()))
                        .of(OFFSET_CHANGES)
                        .needs(Reading.class)
                        .showsIn(Reading.class),
                kind(Resend.class, 5, dice -> new Resend(dice.group()))
                        .of(RETRIES)
                        .needs(Fail.class)
                        .showsIn(Reading.class));
    }

    private static List<StepKind> repairs() {
        return List.of(
                kind(Purge.class, 3, dice -> new Purge(dice.topic(), dice.chance(40)), PurgeTopic.SPEC)
                        .of(Feature.REPAIRS)
                        .needs(Sending.class, Reading.class)
                        .showsIn(Reading.class, DescribeGroup.class),
                kind(ResetQueue.class, 3, dice -> new ResetQueue(dice.group(), dice.queue(), dice.percent()))
                        .of(Feature.REPAIRS)
                        .needs(Reading.class)
                        .showsIn(Reading.class),
                kind(Skip.class, 5, dice -> new Skip(dice.group(), dice.queue()), SkipMessage.SPEC)
                        .of(Feature.REPAIRS)
                        .needs(Reading.class, Sending.class)
                        .showsIn(Reading.class),
                kind(DropLetter.class, 4, dice -> new DropLetter(dice.group(), dice.age()), DropDeadLetters.SPEC)
                        .of(Feature.REPAIRS)
                        .needs(Skip.class)
                        .showsIn(Resend.class),
                kind(
                                ResendByKey.class,
                                4,
                                dice -> new ResendByKey(dice.group(), dice.age()),
                                MarkResentLetters.SPEC,
                                GetResentLetters.SPEC)
                        .of(Feature.REPAIRS)
                        .needs(Skip.class)
                        .showsIn(Resend.class),
                kind(ReadAroundPause.class, 3, dice -> new ReadAroundPause(dice.group(), dice.queue()))
                        .of(Feature.REPAIRS)
                        .needs(Sending.class),
                kind(Forget.class, 2, dice -> new Forget(dice.group(), dice.topic()), ForgetTopic.SPEC)
                        .of(Feature.REPAIRS)
                        .needs(Reading.class)
                        .showsIn(Reading.class));
    }

    static CreateTopic createTopic(Dice dice, String topic) {
        return new CreateTopic(topic, dice.topicSettings());
    }

    static CreateGroup createGroup(Dice dice, String group) {
        return new CreateGroup(group, dice.application(), dice.between(0, 2));
    }

    private static CopyOffsets copyOffsets(Dice dice) {
        String group = dice.group();
        return new CopyOffsets(dice.otherGroup(group), group, dice.topic());
    }

    private static List<StepKind> machines() {
        return List.of(
                kind(Advance.class, 10, dice -> new Advance(dice.oneOf(1, 2, 5))),
                kind(Restart.class, 1, dice -> new Restart(dice.broker(), dice.flip()), RegisterBroker.SPEC)
                        .of(RESTARTS)
                        .needs(Reading.class)
                        .showsIn(Sending.class, Reading.class),
                kind(MoveMaster.class, 2, dice -> new MoveMaster(), SwitchRegion.SPEC, GetMirrorStatus.SPEC)
                        .needs(Reading.class)
                        .showsIn(Sending.class, Reading.class)
                        .only(Topology.ELECTED, Topology.TWO_REGIONS),
                kind(
                                RecoverSendBack.class,
                                1,
                                dice -> new RecoverSendBack(new Fail(dice.group(), dice.age(), dice.flip())))
                        .of(LOSSES)
                        .needs(Pull.class)
                        .only(Topology.TWO_REGIONS),
                kind(StartBroker.class, 10, dice -> new StartBroker("b")).only(Topology.TWO_GROUPS),
                kind(StopBroker.class, 2, dice -> new StopBroker("b"), UnregisterBroker.SPEC)
                        .only(Topology.TWO_GROUPS),
                kind(
                                LoseMessages.class,
                                2,
                                dice -> new LoseMessages(dice.group(), dice.queue(), dice.between(1, 3), dice.flip()))
                        .of(LOSSES)
                        .needs(Reading.class)
                        .showsIn(Sending.class, Reading.class, Reading.class)
                        .only(Topology.SINGLE, Topology.ELECTED, Topology.TWO_REGIONS));
    }

    private static List<StepKind> stores() {
        return Stream.of(
                        kind(StoreSteps.RenameStore.class, 1, dice -> new StoreSteps.RenameStore(dice.broker()))
                                .of(RESTARTS),
                        kind(StoreSteps.CloneStore.class, 1, dice -> new StoreSteps.CloneStore(dice.broker()))
                                .of(RESTARTS),
                        kind(
                                        StoreSteps.StartWithoutDisk.class,
                                        1,
                                        dice -> new StoreSteps.StartWithoutDisk(
                                                dice.group(), dice.queue(), dice.oneOf(0, 1, 4)))
                                .of(LOSSES)
                                .needs(Sending.class),
                        kind(
                                        StoreSteps.StartWithRevokedSecret.class,
                                        1,
                                        dice -> new StoreSteps.StartWithRevokedSecret())
                                .of(Feature.USERS))
                .map(kind -> kind.showsIn(Reading.class).only(Topology.SINGLE, Topology.TWO_GROUPS))
                .toList();
    }

    private static List<StepKind> membership() {
        return Stream.of(
                        kind(AddBroker.class, 4, dice -> new AddBroker("b")).showsIn(Sending.class, Reading.class),
                        kind(
                                        RemoveBroker.class,
                                        1,
                                        dice -> new RemoveBroker("b", dice.chance(30)),
                                        ChangeBrokerRoster.SPEC)
                                .needs(StopBroker.class)
                                .showsIn(Sending.class),
                        kind(
                                        ReturnAfterAbsence.class,
                                        1,
                                        dice -> new ReturnAfterAbsence(
                                                dice.topic(), dice.any(List.of(ReturnAfterAbsence.Change.values()))))
                                .needs(Sending.class)
                                .showsIn(Reading.class),
                        kind(
                                        SendAcrossOutage.class,
                                        1,
                                        dice -> new SendAcrossOutage(
                                                new QueueRef(
                                                        dice.topic(),
                                                        "b",
                                                        dice.queue().id()),
                                                dice.flip()))
                                .showsIn(Reading.class),
                        kind(AttemptWhileDown.class, 3, StepKinds::attemptWhileDown)
                                .showsIn(Reading.class))
                .map(kind -> kind.only(Topology.TWO_GROUPS))
                .toList();
    }

    private static AttemptWhileDown attemptWhileDown(Dice dice) {
        return new AttemptWhileDown(dice.any(List.of(
                new Reset(dice.group(), dice.topic(), Reset.Target.LATEST),
                new Purge(dice.topic(), false),
                new Forget(dice.group(), dice.topic()),
                new Reset(dice.group(), World.TOPICS.get(0), Reset.Target.EARLIEST))));
    }

    private static List<StepKind> views() {
        return List.of(
                kind(
                        DescribeTopic.class,
                        3,
                        dice -> new DescribeTopic(dice.topic()),
                        GetAllTopicConfig.SPEC,
                        GetTopicStatsInfo.SPEC,
                        GetRouteInfo.SPEC,
                        GetBrokerClusterInfo.SPEC),
                kind(
                        DescribeGroup.class,
                        8,
                        dice -> new DescribeGroup(dice.group()),
                        GetAllConsumerOffset.SPEC,
                        GetGroupLag.SPEC,
                        GetAllGroupConfig.SPEC),
                kind(
                        QueryOffset.class,
                        6,
                        dice -> new QueryOffset(dice.group(), dice.queue()),
                        QueryConsumerOffset.SPEC),
                kind(Peek.class, 4, dice -> new Peek(dice.group(), dice.queue()), PeekMessage.SPEC)
                        .of(POP),
                kind(
                        FindMessage.class,
                        4,
                        dice -> new FindMessage(dice.topic(), dice.age()),
                        QueryMessage.SPEC,
                        FindWaitingMessages.SPEC),
                kind(ListDeadLetters.class, 2, dice -> new ListDeadLetters(dice.group()))
                        .of(RETRIES),
                kind(ListOpenTransactions.class, 2, dice -> new ListOpenTransactions(), ListTransactions.SPEC)
                        .of(WAITING_MESSAGES),
                kind(RunDoctor.class, 1, dice -> new RunDoctor()));
    }
}
