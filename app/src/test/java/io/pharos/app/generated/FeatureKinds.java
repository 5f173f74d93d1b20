package io.pharos.app.generated;

import static io.pharos.app.generated.StepKind.kind;

import io.pharos.app.generated.cluster.Topology;
import io.pharos.app.generated.model.Lanes;
import io.pharos.app.generated.step.ClientSteps.AnswerChecks;
import io.pharos.app.generated.step.ClientSteps.PollAll;
import io.pharos.app.generated.step.ClientSteps.WhileJavaPolls;
import io.pharos.app.generated.step.Crossing;
import io.pharos.app.generated.step.GroupSteps.DeleteGroupAsRelease49;
import io.pharos.app.generated.step.KeySteps.SetKeyLimit;
import io.pharos.app.generated.step.KeySteps.WhileBroadcasting;
import io.pharos.app.generated.step.LaneSteps;
import io.pharos.app.generated.step.LaneSteps.CloseLane;
import io.pharos.app.generated.step.LaneSteps.OpenLane;
import io.pharos.app.generated.step.LaneSteps.ReadInLane;
import io.pharos.app.generated.step.LaneSteps.ResetInLane;
import io.pharos.app.generated.step.LifetimeSteps.Event;
import io.pharos.app.generated.step.LifetimeSteps.ExpireMessages;
import io.pharos.app.generated.step.LifetimeSteps.KeepMessages;
import io.pharos.app.generated.step.LiteSteps.AcknowledgeLite;
import io.pharos.app.generated.step.LiteSteps.CreateLite;
import io.pharos.app.generated.step.LiteSteps.LiteConsumerIdles;
import io.pharos.app.generated.step.LiteSteps.PopLite;
import io.pharos.app.generated.step.LiteSteps.RenewSubscriptions;
import io.pharos.app.generated.step.LiteSteps.ResetLite;
import io.pharos.app.generated.step.LiteSteps.SendLite;
import io.pharos.app.generated.step.LiteSteps.ShowLite;
import io.pharos.app.generated.step.LiteSteps.Subscribe;
import io.pharos.app.generated.step.LiteSteps.Unsubscribe;
import io.pharos.app.generated.step.MachineSteps;
import io.pharos.app.generated.step.MachineSteps.Advance;
import io.pharos.app.generated.step.MachineSteps.LoseMessages;
import io.pharos.app.generated.step.MachineSteps.Restart;
import io.pharos.app.generated.step.MessageSteps.ReadFiltered;
import io.pharos.app.generated.step.MessageSteps.Trace;
import io.pharos.app.generated.step.PopSteps;
import io.pharos.app.generated.step.PrioritySteps.SendWithPriority;
import io.pharos.app.generated.step.ProducerSteps.Requeue;
import io.pharos.app.generated.step.ProducerSteps.SendHalf;
import io.pharos.app.generated.step.ProducerSteps.SendSingly;
import io.pharos.app.generated.step.QuotaSteps.DeleteTopicQuota;
import io.pharos.app.generated.step.QuotaSteps.SendOversized;
import io.pharos.app.generated.step.QuotaSteps.SetQuotas;
import io.pharos.app.generated.step.QuotaSteps.ShowQuotas;
import io.pharos.app.generated.step.RepairSteps;
import io.pharos.app.generated.step.RetentionSteps.MoveToTier;
import io.pharos.app.generated.step.RetentionSteps.PassLongTime;
import io.pharos.app.generated.step.RetentionSteps.SetRetention;
import io.pharos.app.generated.step.Step;
import io.pharos.app.generated.step.TopicSteps;
import io.pharos.app.generated.step.TopicSteps.DeleteTopic;
import io.pharos.app.generated.step.UserSteps.ChangeSecret;
import io.pharos.app.generated.step.UserSteps.CreateUser;
import io.pharos.app.generated.step.UserSteps.EnableUser;
import io.pharos.app.generated.step.UserSteps.Grant;
import io.pharos.app.generated.step.UserSteps.PeekAsUser;
import io.pharos.app.generated.step.UserSteps.Revoke;
import io.pharos.app.generated.step.UserSteps.SendAsUser;
import io.pharos.app.generated.step.UserSteps.ShowRights;
import io.pharos.app.generated.step.ViewSteps.InspectDrain;
import io.pharos.protocol.broker.CheckTransactionState;
import io.pharos.protocol.broker.CleanUp;
import io.pharos.protocol.broker.GetMinOffset;
import io.pharos.protocol.broker.GetProducerConnectionList;
import io.pharos.protocol.broker.PopLiteMessage;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.extension.TraceMessage;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.CheckAccess;
import io.pharos.protocol.internal.access.DeleteAcl;
import io.pharos.protocol.internal.access.ListUsers;
import io.pharos.protocol.internal.access.PutAcl;
import io.pharos.protocol.internal.access.RotateSecret;
import io.pharos.protocol.internal.access.UserRequest;
import io.pharos.protocol.internal.group.CheckGroupDeletion;
import io.pharos.protocol.internal.group.GetLanes;
import io.pharos.protocol.internal.lite.ChangeLiteSubscriptions;
import io.pharos.protocol.internal.lite.ListLiteTopics;
import io.pharos.protocol.internal.lite.ResetLiteOffset;
import io.pharos.protocol.internal.quota.DeleteQuota;
import io.pharos.protocol.internal.quota.ListQuotas;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.protocol.internal.storage.GetStorageStatus;
import io.pharos.protocol.internal.storage.VerifyTier;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The steps of the features that have a file of their own in the package {@code step}. */
final class FeatureKinds {
    static final List<StepKind> ALL = Stream.of(
                    of(Feature.LITE_TOPICS, lite()),
                    of(Feature.USERS, users()),
                    of(Feature.LANES, lanes()),
                    of(Feature.QUOTAS, quotas()),
                    others())
            .flatMap(List::stream)
            .toList();

    private FeatureKinds() {}

    private static List<StepKind> of(Feature feature, List<StepKind> kinds) {
        return kinds.stream().map(kind -> kind.of(feature)).toList();
    }

    private static List<StepKind> lite() {
        return List.of(
                kind(CreateLite.class, 2, dice -> new CreateLite(dice.flip(), dice.chance(70), dice.between(0, 2))),
                kind(SendLite.class, 10, dice -> new SendLite(dice.liteName(), dice.between(1, 4))),
                kind(
                        Subscribe.class,
                        12,
                        dice -> new Subscribe(dice.between(1, 2), dice.liteName()),
                        ChangeLiteSubscriptions.SPEC),
                kind(Unsubscribe.class, 6, dice -> new Unsubscribe(dice.between(1, 2), dice.liteName()))
                        .needs(Subscribe.class)
                        .showsIn(RenewSubscriptions.class),
                kind(RenewSubscriptions.class, 4, dice -> new RenewSubscriptions()),
                kind(
                                PopLite.class,
                                16,
                                dice -> new PopLite(dice.between(1, 2), dice.oneOf(1, 3), dice.chance(30)),
                                PopLiteMessage.SPEC)
                        .needs(Subscribe.class, SendLite.class)
                        .showsIn(Advance.class),
                kind(AcknowledgeLite.class, 6, dice -> new AcknowledgeLite(dice.age()))
                        .needs(PopLite.class),
                kind(ResetLite.class, 2, dice -> new ResetLite(dice.liteName(), dice.flip()), ResetLiteOffset.SPEC)
                        .showsIn(PopLite.class),
                kind(LiteConsumerIdles.class, 1, dice -> new LiteConsumerIdles())
                        .only(Topology.SINGLE),
                kind(ShowLite.class, 2, dice -> new ShowLite(), ListLiteTopics.SPEC));
    }

    private static List<StepKind> lanes() {
        return List.of(
                kind(
                                OpenLane.class,
                                8,
                                dice -> new OpenLane(
                                        dice.any(LaneSteps.LANES),
                                        dice.topic(),
                                        dice.oneOf(5, 50, 50),
                                        dice.chance(40)),
                                GetLanes.SPEC)
                        .showsIn(Step.Sending.class, ReadInLane.class),
                kind(CloseLane.class, 6, dice -> new CloseLane(dice.any(LaneSteps.LANES), dice.chance(30), dice.flip()))
                        .needs(ReadInLane.class, ReadInLane.class)
                        .showsIn(ReadInLane.class),
                kind(
                                ReadInLane.class,
                                16,
                                dice -> new ReadInLane(
                                        laneOrBase(dice),
                                        dice.queue(),
                                        dice.oneOf(1, 3, 32),
                                        dice.flip()
                                                ? LaneSteps.Handling.FINISHES
                                                : dice.any(List.of(LaneSteps.Handling.values()))))
                        .needs(Step.Sending.class),
                kind(ResetInLane.class, 2, dice -> new ResetInLane(laneOrBase(dice), dice.topic()))
                        .showsIn(ReadInLane.class));
    }

    private static String laneOrBase(Dice dice) {
        return dice.chance(35) ? Lanes.BASE : dice.any(LaneSteps.LANES);
    }

    private static List<StepKind> users() {
        return List.of(
                kind(CreateUser.class, 1, dice -> new CreateUser(), AddUser.SPEC, UserRequest.DELETE),
                kind(EnableUser.class, 2, dice -> new EnableUser(dice.chance(70)), UserRequest.UPDATE)
                        .showsIn(SendAsUser.class),
                kind(ChangeSecret.class, 2, dice -> new ChangeSecret(dice.oneOf(0, 3)), RotateSecret.SPEC)
                        .showsIn(SendAsUser.class),
                kind(Grant.class, 12, FeatureKinds::grant, PutAcl.CREATE),
                kind(Revoke.class, 2, dice -> new Revoke(dice.age()), DeleteAcl.SPEC)
                        .showsIn(SendAsUser.class),
                kind(SendAsUser.class, 8, dice -> new SendAsUser(dice.queue(), dice.chance(25)))
                        .needs(Grant.class),
                kind(PeekAsUser.class, 8, dice -> new PeekAsUser(dice.group(), dice.queue(), dice.chance(15)))
                        .needs(Grant.class, Grant.class),
                kind(ShowRights.class, 3, dice -> new ShowRights(dice.topic()), ListUsers.SPEC, CheckAccess.SPEC));
    }

    private static Grant grant(Dice dice) {
        String topic = "Topic:" + dice.topic();
        String resource = dice.any(
                List.of(topic, topic, topic.substring(0, 9) + "*", "Topic:*", "Group:" + dice.group(), "Group:*"));
        return new Grant(resource, resource.startsWith("Topic:") && dice.flip() ? "Pub" : "Sub", dice.chance(80));
    }

    private static List<StepKind> quotas() {
        return List.of(
                kind(SetQuotas.class, 3, dice -> new SetQuotas(dice.group(), dice.topic()), SetQuota.SPEC),
                kind(DeleteTopicQuota.class, 1, dice -> new DeleteTopicQuota(dice.topic()), DeleteQuota.SPEC),
                kind(ShowQuotas.class, 3, dice -> new ShowQuotas(), ListQuotas.SPEC),
                kind(SendOversized.class, 1, dice -> new SendOversized(dice.queue()))
                        .needs(SetQuotas.class)
                        .showsIn(Step.Sending.class));
    }

    private static List<StepKind> others() {
        return List.of(
                kind(PollAll.class, 2, dice -> new PollAll(dice.group(), dice.topic()))
                        .of(Feature.PULL),
                kind(WhileJavaPolls.class, 1, FeatureKinds::whileJavaPolls)
                        .of(Feature.LOSSES)
                        .needs(Step.Sending.class),
                kind(
                                AnswerChecks.class,
                                2,
                                dice -> new AnswerChecks(dice.chance(70)),
                                CheckTransactionState.SPEC,
                                GetProducerConnectionList.SPEC)
                        .of(Feature.WAITING_MESSAGES)
                        .needs(SendHalf.class),
                kind(InspectDrain.class, 1, dice -> new InspectDrain(dice.broker())),
                kind(Requeue.class, 3, dice -> new Requeue(dice.age()))
                        .of(Feature.DEDUPLICATION)
                        .needs(SendSingly.class),
                kind(DeleteGroupAsRelease49.class, 1, dice -> new DeleteGroupAsRelease49(dice.group()))
                        .of(Feature.GROUP_CHANGES)
                        .needs(Step.Reading.class),
                kind(SendWithPriority.class, 12, dice -> new SendWithPriority(dice.queue(), dice.between(0, 4)))
                        .of(Feature.PRIORITIES),
                kind(SetKeyLimit.class, 6, FeatureKinds::setKeyLimit)
                        .of(Feature.KEYS)
                        .showsIn(SendSingly.class, PopSteps.Pop.class, PopSteps.Acknowledge.class),
                kind(WhileBroadcasting.class, 1, FeatureKinds::whileBroadcasting)
                        .of(Feature.KEYS),
                kind(SetRetention.class, 2, dice -> new SetRetention(dice.topic(), dice.between(0, 2)))
                        .of(Feature.RETENTION),
                kind(
                                PassLongTime.class,
                                6,
                                dice -> new PassLongTime(dice.oneOf(35, 65), dice.chance(25)),
                                GetMinOffset.SPEC,
                                UpdateBrokerConfig.SPEC)
                        .of(Feature.RETENTION)
                        .showsIn(Trace.class, Step.Reading.class),
                kind(
                                ExpireMessages.class,
                                2,
                                dice -> new ExpireMessages(
                                        dice.broker(), dice.flip(), dice.flip(), dice.chance(25), events(dice)))
                        .of(Feature.RETENTION),
                kind(KeepMessages.class, 1, dice -> new KeepMessages(dice.broker(), events(dice)))
                        .of(Feature.RETENTION),
                kind(
                                MoveToTier.class,
                                3,
                                dice -> new MoveToTier(dice.broker()),
                                CleanUp.LOG,
                                VerifyTier.SPEC,
                                GetStorageStatus.SPEC)
                        .of(Feature.TIER)
                        .showsIn(Step.Reading.class),
                kind(Crossing.class, 1, FeatureKinds::crossing, CheckGroupDeletion.SPEC)
                        .of(Feature.GROUP_CHANGES),
                kind(ReadFiltered.class, 1, dice -> new ReadFiltered(dice.queue(), dice.flip())),
                kind(Trace.class, 4, dice -> new Trace(dice.topic(), dice.age()), TraceMessage.SPEC));
    }

    /** Half of them have a lane, and prefer the operations that end one. */
    static Crossing crossing(Dice dice) {
        boolean hasLane = dice.flip();
        Crossing.Kind kind =
                dice.any(hasLane ? List.of(Crossing.Kind.BASE, Crossing.Kind.LANE) : List.of(Crossing.Kind.values()));
        Set<Crossing.Waiting> waiting = EnumSet.allOf(Crossing.Waiting.class);
        int percent = dice.oneOf(20, 80, 100);
        waiting.removeIf(each -> !dice.chance(percent));
        List<Crossing.Operation> ofLanes =
                List.copyOf(EnumSet.range(Crossing.Operation.CLOSE_LANE, Crossing.Operation.DELETE_BASE));
        List<Crossing.Operation> operations = IntStream.range(0, dice.between(1, 6))
                .mapToObj(index -> dice.any(hasLane && dice.flip() ? ofLanes : List.of(Crossing.Operation.values())))
                .toList();
        return new Crossing(kind, dice.any(CrossingCoverage.waysOf(kind)), waiting, operations, dice.broker());
    }

    /** At most one of them stops a server, because that takes long. */
    private static List<Event> events(Dice dice) {
        List<Event> usual = List.of(
                Event.SEND,
                Event.SEND_SHORT,
                Event.SEND_SHORT,
                Event.CONSUME,
                Event.FAIL,
                Event.WAIT,
                Event.WAIT,
                Event.JUMP);
        List<Event> events = new ArrayList<>(List.of(Event.SEND, Event.SEND_SHORT));
        for (int left = dice.between(4, 9); left > 0; left--) {
            events.add(dice.any(usual));
        }
        if (dice.flip()) {
            Event stop = dice.hasReplicas() && dice.flip() ? Event.FAILOVER : dice.flip() ? Event.RESTART : Event.CRASH;
            events.add(dice.between(2, events.size()), stop);
        }
        return List.copyOf(events);
    }

    private static SetKeyLimit setKeyLimit(Dice dice) {
        int limit = dice.oneOf(0, 1, 1, 1, 2);
        return new SetKeyLimit(dice.group(), limit, limit == 1 ? dice.oneOf(0, 1, 3, 100) : 0);
    }

    private static WhileBroadcasting whileBroadcasting(Dice dice) {
        return new WhileBroadcasting(
                dice.queue(),
                dice.any(List.of(
                        new Restart(dice.broker(), dice.flip()),
                        dice.hasReplicas() ? new MachineSteps.MoveMaster() : new Restart(dice.broker(), true),
                        new TopicSteps.ResizeTopic(dice.topic(), 4),
                        new RepairSteps.Purge(dice.topic(), false))));
    }

    private static WhileJavaPolls whileJavaPolls(Dice dice) {
        Step loss = new LoseMessages(dice.group(), dice.queue(), dice.between(1, 3));
        Step meanwhile =
                dice.any(List.of(loss, loss, new DeleteTopic(dice.topic()), new Restart(dice.broker(), dice.flip())));
        return new WhileJavaPolls(dice.group(), dice.queue(), meanwhile, dice.oneOf(2, 6, 20));
    }
}
