package io.pharos.broker.config;

import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.ConfigKey.Use;
import io.pharos.server.config.Settings;
import io.pharos.server.config.UnusedKeys;
import java.util.List;
import java.util.stream.Stream;

/**
 * The keys of Apache RocketMQ that have no effect here, so that an operator's file is accepted unchanged. Most are
 * shown and ignored. A few request behaviour that would silently be lost, and make startup fail. Each key is written as
 * {@code name=default}; the default is empty if it depends on the machine. Source: {@code BrokerConfig}, {@code
 * MessageStoreConfig} and {@code AuthConfig} of 5.5.0, and the additional keys of 4.9.7.
 */
final class ApacheKeys {
    private static final List<Group> GROUPS = List.of(
            new Group(
                    Kind.REFUSED,
                    "DLedger has another log format; add a group with enableControllerMode=true, then use 'pharos drain'",
                    """
                    enableDLegerCommitLog=false"""),
            new Group(Kind.REFUSED, "topics, offsets and queues are read from files only, not from RocksDB", """
                    storeType=default configManagerVersion=v1"""),
            new Group(Kind.REFUSED, "lite topics need no key, and other light queues are not supported", """
                    enableLmq=false enableMultiDispatch=false"""),
            new Group(
                    Kind.REFUSED,
                    "messages are kept in one directory only, and those elsewhere would not be found",
                    """
                    messageStorePlugIn= readOnlyCommitLogStorePaths="""),
            new Group(
                    Kind.REFUSED,
                    "name its servers in namesrvAddr, or one name of all of them with fetchNameSrvAddrByDnsLookup",
                    """
                    fetchNamesrvAddrByAddressServer=false"""),
            new Group(
                    Kind.REFUSED,
                    "Pharos would not enforce this restriction; remove the key, and use brokerPermission or users' rights",
                    """
                    enableCreateSysGroup=true rejectPullConsumerEnable=false startAcceptSendRequestTimeStamp=0
                    allowRecallWhenBrokerNotWriteable=true"""),
            new Group(Kind.SECRET, "Apache RocketMQ's tiered store is not supported.", """
                    objectStoreAccessKey= objectStoreSecretKey="""),
            new Group(Kind.UNUSED, "Users are replicated state, and decisions are never cached.", """
                    authConfigPath= userCacheExpiredSecond=600
                    userCacheMaxNum=1000 userCacheRefreshSecond=60 aclCacheExpiredSecond=600 aclCacheMaxNum=1000
                    aclCacheRefreshSecond=60 statefulAuthenticationCacheExpiredSecond=60
                    statefulAuthenticationCacheMaxNum=10000 statefulAuthorizationCacheExpiredSecond=60
                    statefulAuthorizationCacheMaxNum=10000 configName= clusterName="""),
            new Group(Kind.UNUSED, "Pharos sizes its thread pools and queues itself.", """
                    ackMessageThreadPoolNums=16 ackThreadPoolQueueCapacity=100000 adminBrokerThreadPoolNums=16
                    adminBrokerThreadPoolQueueCapacity=10000 clientManageThreadPoolNums=32
                    clientManagerThreadPoolQueueCapacity=1000000 consumerManageThreadPoolNums=32
                    consumerManagerThreadPoolQueueCapacity=1000000 endTransactionPoolQueueCapacity=100000
                    endTransactionThreadPoolNums= heartbeatThreadPoolNums= heartbeatThreadPoolQueueCapacity=50000
                    litePullMessageThreadPoolNums= litePullThreadPoolQueueCapacity=100000
                    loadBalanceProcessorThreadPoolNums=32 loadBalanceThreadPoolQueueCapacity=100000
                    processReplyMessageThreadPoolNums= pullMessageThreadPoolNums= pullThreadPoolQueueCapacity=100000
                    putMessageFutureThreadPoolNums= putThreadPoolQueueCapacity=10000 queryMessageThreadPoolNums=
                    queryThreadPoolQueueCapacity=20000 recoverThreadPoolNums=32 replyThreadPoolQueueCapacity=10000
                    sendMessageThreadPoolNums= sendThreadPoolQueueCapacity=10000 asyncSendEnable=true
                    batchDispatchRequestThreadPoolNums=16 maxAsyncPutMessageRequests=5000
                    enableFastChannelEventProcess=false"""),
            new Group(Kind.UNUSED, "Requests are admitted by how long the disk keeps them waiting.", """
                    brokerFastFailureEnable=true waitTimeMillsInAckQueue=3000 waitTimeMillsInAdminBrokerQueue=5000
                    waitTimeMillsInHeartbeatQueue=31000 waitTimeMillsInLitePullQueue=5000 waitTimeMillsInPullQueue=5000
                    waitTimeMillsInSendQueue=200 waitTimeMillsInTransactionQueue=3000 putMessageTimeout=8000
                    enableNetWorkFlowControl=false"""),
            new Group(Kind.UNUSED, "Replication has timing and rules of its own.", """
                    haSendHeartbeatInterval=5000 haTransferBatchSize=32768 haFlowControlEnable=false
                    haSlaveFallbehindMax=268435456 maxHaTransferByteInSecond=104857600 maxSlaveResendLength=268435456
                    offsetCheckInSlave=false duplicationEnable=false totalReplicas=1 allAckInSyncStateSet=false
                    enableAutoInSyncReplicas=false syncFromLastFile=false syncMasterFlushOffsetWhenStartup=false
                    enableSlaveActingMaster=false enableRemoteEscape=false skipPreOnline=false lockInStrictMode=false
                    compatibleWithOldNameSrv=true fetchControllerAddrByDnsLookup=false
                    brokerElectionPriority=2147483647 checkSyncStateSetPeriod=5000 syncBrokerMetadataPeriod=5000
                    syncControllerMetadataPeriod=10000 syncBrokerMemberGroupPeriod=1000 storePathEpochFile=
                    storePathBrokerIdentity= storePathDLedgerCommitLog= dLegerGroup= dLegerPeers= dLegerSelfId=
                    preferredLeaderId= maxChecksumRange=1073741824 forwardTimeout=3000"""),
            new Group(Kind.UNUSED, "Changes are registered with each name server immediately.", """
                    forceRegister=true compressedRegister=false
                    enableSplitRegistration=false splitRegistrationSize=800 updateNameServerAddrPeriod=120000
                    fetchNamesrvAddrInterval=10000 brokerHeartbeatInterval=1000
                    brokerNotActiveTimeoutMillis=10000 sendHeartbeatTimeoutMillis=1000
                    loadBalancePollNameServerInterval=30000 cleanOfflineBrokerInterval=30000"""),
            new Group(Kind.UNUSED, "Timed messages are kept in sorted files, with a precision of 10 ms.", """
                    timerPrecisionMs=1000 timerRollWindowSlot=172800 timerFlushIntervalMs=1000
                    timerGetMessageThreadNum=3 timerPutMessageThreadNum=3 timerEnableDisruptor=false
                    timerEnableCheckMetrics=true timerInterceptDelayLevel=false
                    timerWheelSnapshotFlush=false timerStopEnqueue=false timerCheckMetricsWhen=05
                    timerSkipUnknownError=false timerWarmEnable=false
                    timerEnableRetryUntilSuccess=false timerCongestNumEachSlot=2147483647
                    timerMetricSmallThreshold=1000000 timerProgressLogIntervalMs=10000
                    timerWheelSnapshotIntervalMs=10000 timerRocksDBEnable=false timerRocksDBStopScan=false
                    timerRocksDBPrecisionMs=1000 timerRocksDBRollMaxTps=8000.0 timerRocksDBTimeExpiredMaxTps=200000.0
                    timerRocksDBRollIntervalHours=1 timerRocksDBRollRangeHours=2 timerRecallToTimeWheelEnable=true
                    timerRecallToTimelineEnable=true timerReputServiceCorePoolSize=6 timerReputServiceMaxPoolSize=6
                    timerReputServiceQueueCapacity=10000 timerColdDataCheckIntervalMs=60000
                    mappedFileSizeTimerLog=104857600 appendTopicForTimerDeleteKey=false disappearTimeAfterStart=-1
                    maxDelayTime=40"""),
            new Group(Kind.UNUSED, "Pharos has its own delivery of delayed messages.", """
                    enableScheduleAsyncDeliver=false scheduleAsyncDeliverMaxPendingLimit=2000
                    scheduleAsyncDeliverMaxResendNum2Blocked=3 enableScheduleMessageStats=true
                    flushDelayOffsetInterval=10000 delayOffsetUpdateVersionStep=200"""),
            new Group(Kind.UNUSED, "Open transactions are derived from the commit log.", """
                    transactionMetricFlushInterval=10000
                    transactionCheckRocksdbCoreThreads=2 transactionCheckRocksdbMaxThreads=5
                    transactionCheckRocksdbQueueCapacity=2000 transactionOpMsgMaxSize=4096
                    transactionOpBatchInterval=3000 transRocksDBEnable=false transWriteOriginTransHalfEnable=true"""),
            new Group(Kind.UNUSED, "Pop keeps leases in the commit log, with limits that follow the heap.", """
                    popPollingSize=1024 popPollingMapSize=100000 popPollingMapExpireTimeSeconds=600
                    maxPopPollingSize=100000 reviveQueueNum=8 reviveInterval=1000 reviveMaxSlow=3 reviveScanTime=10000
                    enableSkipLongAwaitingAck=false reviveAckWaitMs=180000 enablePopLog=false enablePopBufferMerge=false
                    popCkStayBufferTime=10000 popCkStayBufferTimeOut=3000 popCkMaxBufferSize=200000
                    popCkOffsetMaxQueueSize=20000 enablePopBatchAck=false popLongPollingForceNotifyInterval=800
                    enableNotifyBeforePopCalculateLag=true enableNotifyAfterPopOrderLockRelease=true
                    retrieveMessageFromPopRetryTopicV1=true enableRetryTopicV2=false
                    popFromRetryProbability=20 popFromRetryProbabilityForPriority=0
                    popConsumerFSServiceInit=true popConsumerKVServiceLog=false popConsumerKVServiceInit=false
                    popConsumerKVServiceEnable=false popReviveMaxReturnSizePerRead=16384 popReviveConcurrency=32
                    popReviveMaxAttemptTimes=16 popReviveSkipIfGroupAbsent=true useSeparateRetryQueue=false
                    popResponseReturnActualRetryTopic=false popInflightMessageThreshold=10000
                    enablePopMessageThreshold=false skipWhenCKRePutReachMaxTimes=false appendAckAsync=false
                    appendCkAsync=false
                    useMessageFilterForNotification=true
                    maxMessageFilterNumForNotification=64"""),
            new Group(Kind.UNUSED, "Lite topics need no such tuning, and there are no other light queues.", """
                    enableLmqQuota=false enableLmqStats=false maxLmqConsumeQueueNum=20000 enableLiteEventMode=true
                    liteEventCheckInterval=10000 liteTtlCheckInterval=120000
                    liteSubscriptionCheckInterval=120000
                    enableLitePopLog=false maxClientEventCount=100
                    liteEventFullDispatchDelayTime=10000 liteEventFullDispatchDelayTimeForWildcardGroup=10000
                    liteLagLatencyCollectEnable=false liteLagLatencyMetricsEnable=false liteLagCountMetricsEnable=false
                    liteLagLatencyTopK=50"""),
            new Group(Kind.UNUSED, "SQL92 filters run during pulls, without precomputed bitmaps.", """
                    enableCalcFilterBitMap=false expectConsumerNumUseFilter=32
                    maxErrorRateOfBloomFilter=20 filterDataCleanTimeSpan=86400000
                    enableConsumeQueueExt=false mappedFileSizeConsumeQueueExt=50331648 bitMapLengthConsumeQueueExt=64
                    filterServerNums=0"""),
            new Group(Kind.UNUSED, "Metrics are shown by metricsAddress and metricsPort.", """
                    metricsOtelCardinalityLimit=50000 metricsGrpcExporterTarget=
                    metricsGrpcExporterHeader= metricGrpcExporterTimeOutInMills=3000
                    metricGrpcExporterIntervalInMills=60000 metricLoggingExporterIntervalInMills=10000
                    metricsLabel=
                    metricsExportBatchMaxDataPoints=1000 metricsInDelta=false enableRemotingMetrics=true
                    enableMessageStoreMetrics=true enablePopMetrics=true enableConnectionMetrics=true
                    enableTransactionMetrics=true enableStatsMetrics=true enableRequestMetrics=true
                    enableLagAndDlqMetrics=true"""),
            new Group(Kind.UNUSED, "Pharos limits its statistics itself.", """
                    accountStatsEnable=true accountStatsPrintZeroValues=true maxStatsIdleTimeInMinutes=-1
                    enableDetailStat=true autoDeleteUnusedStats=true estimateAccumulation=true commercialBaseCount=1
                    commercialSizePerMsg=4096 commercialEnable=true commercialBigCount=1 commercialTimerCount=1
                    commercialTransCount=1 diskFallRecorded=true highSpeedMode=false"""),
            new Group(Kind.UNUSED, "Logs and their levels are set by PHAROS_LOG_DIR and PHAROS_LOG_LEVEL.", """
                    isolateLogEnable=false printChannelGroups=false printChannelGroupsMinNum=5 debugLockEnable=false"""),
            new Group(Kind.UNUSED, "Pharos always does this, or does not need the setting.", """
                    notifyConsumerIdsChangedEnable=true realTimeNotifyConsumerChange=true transferMsgByHeap=true
                    useServerSideResetOffset=true
                    clearRetryTopicWhenDeleteTopic=true enableRegisterProducer=true
                    enableSplitMetadata=true splitMetadataSize=2000 enableMixedMessageType=false
                    storeReplyMessageEnable=true useStaticSubscription=false subscriptionExpiredTimeout=600000
                    consumerOffsetUpdateVersionStep=500 persistConsumerOffsetIncrementally=false
                    flushConsumerOffsetHistoryInterval=60000 enableBroadcastOffsetStore=true
                    broadcastOffsetExpireSecond=120 broadcastOffsetExpireMaxSecond=300 maxTopicLength=127
                    autoMessageVersionOnTopicLen=true recoverConcurrently=false isBrokerContainer=false
                    isInBrokerContainer=false inBrokerContainer=false defaultQueryMaxNum=32"""),
            new Group(Kind.UNUSED, "Limit cold reads for each consumer group, with 'pharos quota set --group'.", """
                    coldCtrStrategyEnable=false usePIDColdCtrStrategy=true
                    cgColdReadThreshold=3145728 globalColdReadThreshold=104857600 coldDataFlowControlEnable=false"""),
            new Group(Kind.UNUSED, "Lagging consumers do not slow down others and are not disabled.", """
                    disableConsumeIfConsumerReadSlowly=false consumerFallbehindThreshold=17179869184
                    coldDataScanEnable=false sampleCountThreshold=5000 sampleSteps=32 accessMessageInMemoryHotRatio=26
                    maxFilterMessageSize=16000 pullBatchMaxMessageCount=160 maxConsumeQueueScan=20000
                    travelCqFileNumWhenGetMessage=1"""),
            new Group(Kind.UNUSED, "The Pharos store has its own write, recovery and deletion mechanisms.", """
                    transientStorePoolEnable=false transientStorePoolSize=5 fastFailIfNoBufferInStorePool=false
                    writeWithoutMmap=false warmMapedFileEnable=false commitCommitLogLeastPages=4
                    commitCommitLogThoroughInterval=200 commitIntervalCommitLog=200 flushCommitLogTimed=true
                    flushConsumeQueueLeastPages=2 flushConsumeQueueThoroughInterval=60000 flushIntervalConsumeQueue=1000
                    flushLeastPagesWhenWarmMapedFile=4096 useReentrantLockWhenPutMessage=true topicQueueLockNum=32
                    useABSLock=false spinLockCollisionRetreatOptimalDegree=1000 wakeCommitWhenPutMessage=true
                    wakeFlushWhenPutMessage=false dispatchFromSenderThread=false dispatchCqThreads=10
                    dispatchCqCacheNum=4096 enableAsyncReput=true recheckReputOffsetFromCq=false
                    enableBuildConsumeQueueConcurrently=false enableLogConsumeQueueRepeatedlyBuildWhenRecover=false
                    putMsgIndexHightWater=600000 putConsumeQueueDataByFileChannel=true readUnCommitted=false
                    checkCRCOnRecover=true checkCommitLogOffsetOnRecover=false commitLogRecoverMaxNum=10
                    maxRecoveryCommitlogFiles=30 enableAcceleratedRecovery=false enableRunningFlagsInFlush=false
                    enabledAppendPropCRC=false forceVerifyPropCRC=false messageIndexSafe=false indexFileReadEnable=true
                    indexFileWriteEnable=true cleanResourceInterval=10000 deleteCommitLogFilesInterval=100
                    deleteConsumeQueueFilesInterval=100 deleteFileBatchMax=10 maxBatchDeleteFilesNum=50
                    destroyMapedFileIntervalForcibly=120000 redeleteHangedFileInterval=120000
                    enableCleanExpiredOffset=false correctLogicMinOffsetForceInterval=300000
                    correctLogicMinOffsetSleepInterval=1 replicasPerDiskPartition=1
                    logicalDiskSpaceCleanForciblyThreshold=0.8 dataReadAheadEnable=true mappedFileSwapEnable=true
                    commitLogForceSwapMapInterval=43200000 commitLogSwapMapInterval=3600000
                    commitLogSwapMapReserveFileNum=100 logicQueueForceSwapMapInterval=43200000
                    logicQueueSwapMapInterval=3600000 logicQueueSwapMapReserveFileNum=20 cleanSwapedMapInterval=300000
                    enableBatchPush=false isEnableBatchPush=false
                    searchBcqByCacheEnable=true sharedByteBufferNum=16"""),
            new Group(Kind.UNUSED, "No topic is compacted.", """
                    enableCompaction=true compactionMappedFileSize=104857600 compactionCqMappedFileSize=10485760
                    compactionScheduleInternal=900000 compactionThreadNum=6 maxOffsetMapSize=104857600"""),
            new Group(Kind.UNUSED, "There is no RocksDB.", """
                    rocksdbCQDoubleWriteEnable=false indexRocksDBEnable=false maxRocksDBIndexQueryDays=7
                    iteratorWhenUseRocksdbConsumeQueue=true cleanRocksDBDirtyCQIntervalMin=60 statRocksDBCQIntervalSec=10
                    memTableFlushIntervalMs=3600000 realTimePersistRocksDBConfig=true enableRocksDBLog=false
                    combineCQLoadingCQTypes=default;defaultRocksDB combineCQPreferCQType=default
                    combineAssignOffsetCQType=default combineCQEnableCheckSelf=false
                    combineCQMaxExtraSearchCommitLogFiles=3 combineCQUseRocksdbForLmq=false
                    bottomMostCompressionTypeForConsumeQueueStore=zstd rocksdbCompressionType=lz4
                    rocksdbFlushWalFrequency=1024 rocksdbWalFileRollingThreshold=1073741824
                    useSeparateStorePathForRocksdbCQ=false useSingleRocksDBForAllConfigs=false"""));

    /** All these keys, and those of Apache RocketMQ's transport. */
    static final List<ConfigKey<?>> ALL = Stream.concat(
                    GROUPS.stream().flatMap(group -> group.keys().stream()), UnusedKeys.ofTransport(Use.NONE).stream())
            .toList();

    private ApacheKeys() {}

    /** A sentence for each setting that would silently lose something. */
    static List<String> refused(Settings config) {
        return GROUPS.stream()
                .filter(group -> group.kind() == Kind.REFUSED)
                .flatMap(group -> group.keys().stream()
                        .filter(key -> !config.get(key).equalsIgnoreCase(key.defaultValue()))
                        .map(key -> key + "=" + config.get(key) + ": " + group.reason()))
                .toList();
    }

    private enum Kind {
        /** Accepted and shown. */
        UNUSED,
        /** Accepted and never shown. */
        SECRET,
        /** Accepted with its default only. */
        REFUSED
    }

    /**
     * Keys that share a reason.
     *
     * @param reason why they have no effect; for refused keys, the second half of a sentence
     */
    private record Group(Kind kind, String reason, List<ConfigKey<String>> keys) {
        Group(Kind kind, String reason, String words) {
            this(
                    kind,
                    reason,
                    Stream.of(words.split("\\s+"))
                            .map(word -> key(kind, reason, word))
                            .toList());
        }

        private static ConfigKey<String> key(Kind kind, String reason, String word) {
            int equals = word.indexOf('=');
            String name = word.substring(0, equals);
            return switch (kind) {
                case UNUSED -> ConfigKey.text(name, word.substring(equals + 1), Use.NONE, reason);
                case SECRET -> ConfigKey.secret(name, Use.NONE, reason);
                case REFUSED ->
                    ConfigKey.text(
                            name,
                            word.substring(equals + 1),
                            Use.START,
                            "Accepted with its default only: " + reason + ".");
            };
        }
    }
}
