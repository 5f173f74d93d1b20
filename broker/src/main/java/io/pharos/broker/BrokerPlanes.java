package io.pharos.broker;

import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.BatchAck;
import io.pharos.protocol.broker.BrokerRequests;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.CheckClientConfig;
import io.pharos.protocol.broker.CollectConsumerStatus;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.GetAllConsumerOffset;
import io.pharos.protocol.broker.GetAllGroupConfig;
import io.pharos.protocol.broker.GetAllProducerInfo;
import io.pharos.protocol.broker.GetAllRequestModes;
import io.pharos.protocol.broker.GetAllTopicConfig;
import io.pharos.protocol.broker.GetBrokerConfig;
import io.pharos.protocol.broker.GetBrokerConsumeStats;
import io.pharos.protocol.broker.GetBrokerHaStatus;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.broker.GetConsumeStats;
import io.pharos.protocol.broker.GetConsumerConnectionList;
import io.pharos.protocol.broker.GetConsumerListByGroup;
import io.pharos.protocol.broker.GetConsumerRunningInfo;
import io.pharos.protocol.broker.GetEarliestMsgStoretime;
import io.pharos.protocol.broker.GetGroupConfig;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.GetMinOffset;
import io.pharos.protocol.broker.GetProducerConnectionList;
import io.pharos.protocol.broker.GetSystemTopics;
import io.pharos.protocol.broker.GetTopicConfig;
import io.pharos.protocol.broker.GetTopicStatsInfo;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.LockQueues;
import io.pharos.protocol.broker.PeekMessage;
import io.pharos.protocol.broker.PollingInfo;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PopNotification;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.QueryAssignment;
import io.pharos.protocol.broker.QueryConsumeQueue;
import io.pharos.protocol.broker.QueryConsumeTimeSpan;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.QueryCorrectionOffset;
import io.pharos.protocol.broker.QueryMessage;
import io.pharos.protocol.broker.QuerySubscriptionByConsumer;
import io.pharos.protocol.broker.QueryTopicConsumeByWho;
import io.pharos.protocol.broker.QueryTopicsByConsumer;
import io.pharos.protocol.broker.RecallMessage;
import io.pharos.protocol.broker.SearchOffsetByTimestamp;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.UnregisterClient;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.broker.ViewBrokerStatsData;
import io.pharos.protocol.broker.ViewMessageById;
import io.pharos.protocol.extension.GetGrpcEndpoint;
import io.pharos.protocol.extension.ListTransactions;
import io.pharos.protocol.extension.Probe;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.replication.FetchLog;
import io.pharos.protocol.internal.replication.FetchRecord;
import io.pharos.protocol.internal.replication.FetchSnapshot;
import io.pharos.protocol.internal.replication.GetAllDelayOffset;
import io.pharos.protocol.internal.replication.OpenReplication;
import io.pharos.protocol.internal.replication.RelayRequest;
import io.pharos.protocol.internal.replication.ReplicaProof;
import io.pharos.protocol.namesrv.NotifyMinBrokerIdChange;
import io.pharos.server.access.Plane;
import io.pharos.server.access.Planes;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Who the requests of a broker are for. One that is named nowhere here is for operators: the safe side. */
final class BrokerPlanes {
    /** What stock producers and consumers send, and what tools look up. */
    private static final Set<RequestSpec<?>> CLIENT = Set.of(
            SendMessage.LONG,
            SendMessage.SHORT,
            SendMessage.BATCH,
            SendMessage.REPLY,
            SendMessage.REPLY_SHORT,
            SendBack.SPEC,
            EndTransaction.SPEC,
            RecallMessage.SPEC,
            ListTransactions.SPEC,
            PullMessage.SPEC,
            PullMessage.LITE,
            PopMessage.SPEC,
            AckMessage.SPEC,
            PeekMessage.SPEC,
            ChangeInvisibleTime.SPEC,
            PopNotification.SPEC,
            PollingInfo.SPEC,
            BatchAck.SPEC,
            QueryAssignment.SPEC,
            GetAllRequestModes.SPEC,
            GetGrpcEndpoint.SPEC,
            QueryMessage.SPEC,
            ViewMessageById.SPEC,
            QueryConsumerOffset.SPEC,
            UpdateConsumerOffset.SPEC,
            SearchOffsetByTimestamp.SPEC,
            GetMaxOffset.SPEC,
            GetMinOffset.SPEC,
            GetEarliestMsgStoretime.SPEC,
            HeartBeat.SPEC,
            UnregisterClient.SPEC,
            CheckClientConfig.SPEC,
            GetConsumerListByGroup.SPEC,
            LockQueues.LOCK,
            LockQueues.UNLOCK,
            GetBrokerConfig.SPEC,
            GetTopicStatsInfo.SPEC,
            GetConsumerConnectionList.SPEC,
            GetProducerConnectionList.SPEC,
            GetAllProducerInfo.SPEC,
            GetConsumerRunningInfo.SPEC,
            GetConsumeStats.SPEC,
            GetBrokerConsumeStats.SPEC,
            QueryTopicConsumeByWho.SPEC,
            QueryTopicsByConsumer.SPEC,
            QuerySubscriptionByConsumer.SPEC,
            QueryConsumeTimeSpan.SPEC,
            QueryCorrectionOffset.SPEC,
            ViewBrokerStatsData.SPEC,
            GetAllTopicConfig.SPEC,
            GetTopicConfig.SPEC,
            GetSystemTopics.SPEC,
            GetAllGroupConfig.SPEC,
            GetGroupConfig.SPEC,
            GetBrokerRuntimeInfo.SPEC,
            GetBrokerHaStatus.SPEC,
            QueryConsumeQueue.SPEC,
            CollectConsumerStatus.SPEC);

    /** What name servers and other brokers send. */
    private static final Set<RequestSpec<?>> BROKER = Set.of(
            Probe.SPEC,
            NotifyMinBrokerIdChange.SPEC,
            GetAllConsumerOffset.SPEC,
            GetAllDelayOffset.SPEC,
            OpenReplication.SPEC,
            FetchLog.SPEC,
            FetchSnapshot.SPEC,
            FetchRecord.SPEC,
            ReplicaProof.SPEC,
            RelayRequest.SPEC);

    static final Planes ALL =
            new Planes(Map.of(Plane.CLIENT, CLIENT, Plane.BROKER, BROKER, Plane.OPERATOR, theOthers()));

    private BrokerPlanes() {}

    private static Set<RequestSpec<?>> theOthers() {
        Set<RequestSpec<?>> others = new HashSet<>(BrokerRequests.ALL);
        others.removeAll(CLIENT);
        others.removeAll(BROKER);
        return others;
    }
}
