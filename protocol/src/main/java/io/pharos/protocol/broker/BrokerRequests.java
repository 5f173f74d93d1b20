package io.pharos.protocol.broker;

import io.pharos.protocol.extension.FindWaitingMessages;
import io.pharos.protocol.extension.GetDedupWindow;
import io.pharos.protocol.extension.GetGrpcEndpoint;
import io.pharos.protocol.extension.GrpcCall;
import io.pharos.protocol.extension.ListTimers;
import io.pharos.protocol.extension.ListTransactions;
import io.pharos.protocol.extension.RemoveTimers;
import io.pharos.protocol.extension.ResolveTransaction;
import io.pharos.protocol.extension.SkipDelayedMessages;
import io.pharos.protocol.extension.TraceMessage;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.AuthorizeChange;
import io.pharos.protocol.internal.access.CheckAccess;
import io.pharos.protocol.internal.access.DeleteAcl;
import io.pharos.protocol.internal.access.ForwardBatch;
import io.pharos.protocol.internal.access.ForwardRequest;
import io.pharos.protocol.internal.access.GetAcl;
import io.pharos.protocol.internal.access.ListAcls;
import io.pharos.protocol.internal.access.ListDenials;
import io.pharos.protocol.internal.access.ListUsers;
import io.pharos.protocol.internal.access.PutAcl;
import io.pharos.protocol.internal.access.RotateSecret;
import io.pharos.protocol.internal.access.UserRequest;
import io.pharos.protocol.internal.catalog.FetchCatalog;
import io.pharos.protocol.internal.catalog.GetCatalogStatus;
import io.pharos.protocol.internal.catalog.RepeatRemovals;
import io.pharos.protocol.internal.catalog.ResolveConflict;
import io.pharos.protocol.internal.declaration.RecordDeclaration;
import io.pharos.protocol.internal.group.CheckGroupDeletion;
import io.pharos.protocol.internal.group.DeleteGroups;
import io.pharos.protocol.internal.group.DeleteTopics;
import io.pharos.protocol.internal.group.DropDeadLetters;
import io.pharos.protocol.internal.group.ExchangeGroupStart;
import io.pharos.protocol.internal.group.ForgetTopic;
import io.pharos.protocol.internal.group.GetActivity;
import io.pharos.protocol.internal.group.GetFailures;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.group.GetLanes;
import io.pharos.protocol.internal.group.GetLosses;
import io.pharos.protocol.internal.group.GetQueueHolders;
import io.pharos.protocol.internal.group.GetResentLetters;
import io.pharos.protocol.internal.group.GetRetryStatus;
import io.pharos.protocol.internal.group.GetStalls;
import io.pharos.protocol.internal.group.ListGroupLags;
import io.pharos.protocol.internal.group.MarkResentLetters;
import io.pharos.protocol.internal.group.PurgeTopic;
import io.pharos.protocol.internal.group.ReportFailures;
import io.pharos.protocol.internal.group.SkipMessage;
import io.pharos.protocol.internal.grpc.ListGrpcClients;
import io.pharos.protocol.internal.grpc.ReconnectGrpcClients;
import io.pharos.protocol.internal.lite.ChangeLiteSubscriptions;
import io.pharos.protocol.internal.lite.ListLiteTopics;
import io.pharos.protocol.internal.lite.LiteQuery;
import io.pharos.protocol.internal.lite.NotifyUnsubscribeLite;
import io.pharos.protocol.internal.lite.ResetLiteOffset;
import io.pharos.protocol.internal.migration.GetMigrationStatus;
import io.pharos.protocol.internal.migration.GetWayBack;
import io.pharos.protocol.internal.migration.PrepareWayBack;
import io.pharos.protocol.internal.migration.TakeOverGroup;
import io.pharos.protocol.internal.mirror.DeleteSavedTail;
import io.pharos.protocol.internal.mirror.GetGroupMembers;
import io.pharos.protocol.internal.mirror.GetMirrorStatus;
import io.pharos.protocol.internal.mirror.GetRegion;
import io.pharos.protocol.internal.mirror.ReadSavedTail;
import io.pharos.protocol.internal.mirror.RemoveStandby;
import io.pharos.protocol.internal.mirror.SwitchRegion;
import io.pharos.protocol.internal.order.ExchangeSlots;
import io.pharos.protocol.internal.order.FindEarlierSends;
import io.pharos.protocol.internal.order.GetLiteBacklog;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.LimitSlots;
import io.pharos.protocol.internal.order.MoveSlots;
import io.pharos.protocol.internal.order.ReleaseSlots;
import io.pharos.protocol.internal.pop.GetBlockedKeys;
import io.pharos.protocol.internal.pop.GetPopConsumers;
import io.pharos.protocol.internal.pop.ListPopRetries;
import io.pharos.protocol.internal.quota.DeleteQuota;
import io.pharos.protocol.internal.quota.GetColdDataInfo;
import io.pharos.protocol.internal.quota.ListQuotas;
import io.pharos.protocol.internal.quota.RemoveColdDataLimit;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.protocol.internal.quota.UpdateColdDataLimits;
import io.pharos.protocol.internal.replication.FetchLog;
import io.pharos.protocol.internal.replication.FetchRecord;
import io.pharos.protocol.internal.replication.FetchSnapshot;
import io.pharos.protocol.internal.replication.GetAllDelayOffset;
import io.pharos.protocol.internal.replication.GetBrokerEpochs;
import io.pharos.protocol.internal.replication.OpenReplication;
import io.pharos.protocol.internal.replication.RelayRequest;
import io.pharos.protocol.internal.replication.ReplicaProof;
import io.pharos.protocol.internal.storage.GetInventory;
import io.pharos.protocol.internal.storage.GetStorageStatus;
import io.pharos.protocol.internal.storage.VerifyTier;
import io.pharos.protocol.internal.timer.CancelTimer;
import io.pharos.protocol.internal.timer.ListPendingTimers;
import java.util.List;

/** All requests that a broker handles or sends, for tables and tests that must cover every request. */
public final class BrokerRequests {
    /** The requests, ordered by code. */
    public static final List<RequestSpec<?>> ALL = List.of(
            SendMessage.LONG,
            PullMessage.SPEC,
            QueryMessage.SPEC,
            QueryConsumerOffset.SPEC,
            UpdateConsumerOffset.SPEC,
            CreateTopic.SPEC,
            CreateTopics.SPEC,
            GetAllTopicConfig.SPEC,
            UpdateBrokerConfig.SPEC,
            GetBrokerConfig.SPEC,
            GetBrokerRuntimeInfo.SPEC,
            SearchOffsetByTimestamp.SPEC,
            GetMaxOffset.SPEC,
            GetMinOffset.SPEC,
            GetEarliestMsgStoretime.SPEC,
            ViewMessageById.SPEC,
            HeartBeat.SPEC,
            UnregisterClient.SPEC,
            SendBack.SPEC,
            EndTransaction.SPEC,
            GetConsumerListByGroup.SPEC,
            CheckTransactionState.SPEC,
            NotifyConsumerIdsChanged.SPEC,
            LockQueues.LOCK,
            LockQueues.UNLOCK,
            GetAllConsumerOffset.SPEC,
            CheckClientConfig.SPEC,
            CreateGroup.SPEC,
            GetAllGroupConfig.SPEC,
            GetTopicStatsInfo.SPEC,
            GetConsumerConnectionList.SPEC,
            GetProducerConnectionList.SPEC,
            DeleteGroup.SPEC,
            GetConsumeStats.SPEC,
            DeleteTopicInBroker.SPEC,
            GetConsumerStatus.SPEC,
            InvokeBrokerToResetOffset.SPEC,
            CollectConsumerStatus.SPEC,
            CreateGroups.SPEC,
            QueryTopicConsumeByWho.SPEC,
            QueryConsumeTimeSpan.SPEC,
            GetSystemTopics.SPEC,
            CleanUp.QUEUES,
            GetConsumerRunningInfo.SPEC,
            QueryCorrectionOffset.SPEC,
            ConsumeMessageDirectly.SPEC,
            SendMessage.SHORT,
            CloneGroupOffset.SPEC,
            ViewBrokerStatsData.SPEC,
            CleanUp.TOPICS,
            GetBrokerConsumeStats.SPEC,
            SendMessage.BATCH,
            QueryConsumeQueue.SPEC,
            ResumeCheckHalfMessage.SPEC,
            SendMessage.REPLY,
            SendMessage.REPLY_SHORT,
            PushReply.SPEC,
            GetAllProducerInfo.SPEC,
            CleanUp.LOG,
            QueryTopicsByConsumer.SPEC,
            QuerySubscriptionByConsumer.SPEC,
            GetTopicConfig.SPEC,
            GetGroupConfig.SPEC,
            GroupForbidden.SPEC,
            PullMessage.LITE,
            RecallMessage.SPEC,
            QueryAssignment.SPEC,
            SetRequestMode.SPEC,
            GetAllRequestModes.SPEC,
            GetBrokerHaStatus.SPEC,
            GetBrokerEpochs.SPEC,
            UpdateColdDataLimits.SPEC,
            RemoveColdDataLimit.SPEC,
            GetColdDataInfo.SPEC,
            DeleteTopics.SPEC,
            DeleteGroups.SPEC,
            GetAllDelayOffset.SPEC,
            OpenReplication.SPEC,
            FetchLog.SPEC,
            FetchSnapshot.SPEC,
            FetchRecord.SPEC,
            RelayRequest.SPEC,
            ReplicaProof.SPEC,
            GetMigrationStatus.SPEC,
            GetWayBack.SPEC,
            PrepareWayBack.SPEC,
            TakeOverGroup.SPEC,
            SkipDelayedMessages.SPEC,
            ListTransactions.SPEC,
            ResolveTransaction.SPEC,
            ListTimers.SPEC,
            RemoveTimers.SPEC,
            CancelTimer.SPEC,
            ListPendingTimers.SPEC,
            GetDedupWindow.SPEC,
            SetQuota.SPEC,
            DeleteQuota.SPEC,
            ListQuotas.SPEC,
            GetStorageStatus.SPEC,
            VerifyTier.SPEC,
            TraceMessage.SPEC,
            FindWaitingMessages.SPEC,
            GetGrpcEndpoint.SPEC,
            GrpcCall.ROUTE,
            GrpcCall.PRODUCER,
            GrpcCall.CONSUMER,
            GetPopConsumers.SPEC,
            GetBlockedKeys.SPEC,
            ListPopRetries.SPEC,
            ListGrpcClients.SPEC,
            ReconnectGrpcClients.SPEC,
            PopMessage.SPEC,
            AckMessage.SPEC,
            PeekMessage.SPEC,
            ChangeInvisibleTime.SPEC,
            PopNotification.SPEC,
            PollingInfo.SPEC,
            BatchAck.SPEC,
            PopLiteMessage.SPEC,
            PopLiteMessage.AWAIT,
            ChangeLiteSubscriptions.SPEC,
            NotifyUnsubscribeLite.SPEC,
            LiteQuery.BROKER,
            LiteQuery.PARENT,
            LiteQuery.NAME,
            LiteQuery.CLIENT,
            LiteQuery.GROUP,
            LiteQuery.DISPATCH,
            ListLiteTopics.SPEC,
            ResetLiteOffset.SPEC,
            GetGroupLag.SPEC,
            ListGroupLags.SPEC,
            GetActivity.SPEC,
            GetInventory.SPEC,
            ExchangeGroupStart.SPEC,
            PurgeTopic.SPEC,
            SkipMessage.SPEC,
            DropDeadLetters.SPEC,
            MarkResentLetters.SPEC,
            GetResentLetters.SPEC,
            ForgetTopic.SPEC,
            RecordDeclaration.SPEC,
            GetStalls.SPEC,
            ReportFailures.SPEC,
            GetFailures.SPEC,
            GetRetryStatus.SPEC,
            GetLosses.SPEC,
            GetQueueHolders.SPEC,
            GetLanes.SPEC,
            CheckGroupDeletion.SPEC,
            GetSlots.SPEC,
            ExchangeSlots.SPEC,
            FindEarlierSends.SPEC,
            GetLiteBacklog.SPEC,
            MoveSlots.SPEC,
            LimitSlots.SPEC,
            ReleaseSlots.SPEC,
            UserRequest.CREATE,
            UserRequest.UPDATE,
            UserRequest.DELETE,
            UserRequest.GET,
            UserRequest.LIST,
            PutAcl.CREATE,
            PutAcl.UPDATE,
            DeleteAcl.SPEC,
            GetAcl.SPEC,
            ListAcls.SPEC,
            ListUsers.SPEC,
            AddUser.SPEC,
            RotateSecret.SPEC,
            CheckAccess.SPEC,
            ListDenials.SPEC,
            AuthorizeChange.SPEC,
            ForwardRequest.SPEC,
            ForwardBatch.SPEC,
            GetRegion.SPEC,
            GetMirrorStatus.SPEC,
            SwitchRegion.SPEC,
            RemoveStandby.SPEC,
            GetGroupMembers.SPEC,
            GetCatalogStatus.SPEC,
            FetchCatalog.SPEC,
            RepeatRemovals.SPEC,
            ResolveConflict.SPEC,
            ReadSavedTail.SPEC,
            DeleteSavedTail.SPEC);

    private BrokerRequests() {}
}
