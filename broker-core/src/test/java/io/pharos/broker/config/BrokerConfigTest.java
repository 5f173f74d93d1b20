package io.pharos.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.InvalidConfig;
import io.pharos.server.config.ServerKeys;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrokerConfigTest {
    @TempDir
    private Path folder;

    @Test
    void defaultsAreThoseOfApacheRocketMqAndPharos() throws InvalidConfig {
        BrokerConfig config = BrokerConfig.reader()
                .systemProperties(Map.of("user.home", "/home/mq", "tls.config.file", ""))
                .flags(Map.of("brokerName", "a", "brokerIP1", "10.0.0.1"))
                .build();

        Set<String> used = config.catalog().all().stream()
                .filter(key -> key.use() != ConfigKey.Use.NONE)
                .map(ConfigKey::name)
                .collect(Collectors.toSet());
        assertThat(config.printed().lines().filter(line -> used.contains(line.substring(0, line.indexOf('=')))))
                .containsExactlyElementsOf("""
                        accessMessageInMemoryMaxRatio=40
                        accessReportOnly=false
                        aclAddressBypass=false
                        aclEnable=false
                        advertisedPort=0
                        allowRecallWhenBrokerNotWriteable=true
                        allowWeakerAccess=false
                        asyncLearner=false
                        authenticationEnabled=false
                        authorizationEnabled=false
                        autoCreateSubscriptionGroup=true
                        autoCreateTopicEnable=true
                        bindAddress=0.0.0.0
                        brokerAllow=*
                        brokerClusterName=DefaultCluster
                        brokerIP1=10.0.0.1
                        brokerId=0
                        brokerName=a
                        brokerPermission=6
                        brokerRole=ASYNC_MASTER
                        brokerSigned=false
                        brokerTopicEnable=true
                        channelExpiredTimeout=120000
                        cleanFileForciblyEnable=true
                        clientAllow=*
                        clientSigned=false
                        clockJumpHoldSeconds=86400
                        clusterTopicEnable=true
                        configBlackList=configBlackList;brokerConfigPath
                        configManagerVersion=v1
                        consumerLostAfterMillis=10000
                        controllerHeartBeatTimeoutMills=2000
                        dedupMaxIds=100000000
                        defaultMessageRequestMode=PULL
                        defaultPopShareQueueNum=-1
                        defaultTopicQueueNums=8
                        defaultTopicQueueType=SimpleCQ
                        deleteWhen=04
                        diskMaxUsedSpaceRatio=75
                        diskSpaceCleanForciblyRatio=85
                        diskSpaceWarningLevelRatio=90
                        enableControllerMode=false
                        enableCreateSysGroup=true
                        enableDLegerCommitLog=false
                        enableLmq=false
                        enableMultiDispatch=false
                        enablePropertyFilter=true
                        enableShutdownGracefully=false
                        enableSingleTopicRegister=false
                        eventLoopThreads=0
                        fetchNameSrvAddrByDnsLookup=false
                        fetchNamesrvAddrByAddressServer=false
                        fileReservedTime=72
                        filterSupportRetry=false
                        flushCommitLogLeastPages=4
                        flushCommitLogThoroughInterval=10000
                        flushConsumerOffsetInterval=5000
                        flushDiskType=ASYNC_FLUSH
                        flushIntervalCommitLog=500
                        forceStoreTakeover=false
                        frameMaxLength=16777216
                        grpcAdvertisedPort=0
                        grpcRouteMode=DIRECT
                        grpcServerPort=-1
                        haHousekeepingInterval=20000
                        haListenPort=0
                        haMaxGapNotInSync=268435456
                        haMaxTimeSlaveNotCatchup=1500
                        httpServerPort=-1
                        inSyncReplicas=1
                        initPopOffsetByCheckMsgInMem=true
                        leaveRelaySeconds=35
                        listenPort=10911
                        litePullMessageEnable=true
                        liteSubscriptionCheckTimeoutMills=180000
                        longPollingEnable=true
                        lostHostMillis=10000
                        manySilentSeconds=30
                        mappedFileSizeCommitLog=1073741824
                        mappedFileSizeConsumeQueue=6000000
                        mapperFileSizeBatchConsumeQueue=13800000
                        maxBytesPerSecondPerPeer=0
                        maxConnections=0
                        maxConnectionsPerPeer=0
                        maxHashSlotNum=5000000
                        maxIndexNum=20000000
                        maxLiteSubscriptionCount=100000
                        maxMessageSize=4194304
                        maxMsgsNumBatch=64
                        maxRequestsPerSecondPerPeer=0
                        maxTransferBytesOnMessageInDisk=65536
                        maxTransferBytesOnMessageInMemory=262144
                        maxTransferCountOnMessageInDisk=8
                        maxTransferCountOnMessageInMemory=32
                        messageDelayLevel=1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h
                        messageIndexEnable=true
                        metricsAddress=127.0.0.1
                        metricsExporterType=DISABLE
                        metricsPort=20911
                        metricsPromExporterPort=5557
                        migrateAuthFromV1Enabled=false
                        minInSyncReplicas=2
                        minLiteTTl=900000
                        mirrorMaxLagSeconds=0
                        mirrorStandby=false
                        msgTraceTopicName=RMQ_SYS_TRACE_TOPIC
                        operatorAllow=127.0.0.0/8;::1
                        operatorSigned=false
                        osPageCacheBusyTimeOutMills=1000
                        permissionGraceSeconds=35
                        priorityOrderAsc=true
                        probeAfterMillis=5000
                        proxyAllow=*
                        quotaMaxDelayMillis=2000
                        recallMessageEnable=true
                        refuseDifferentSubscriptions=false
                        refuseDuplicateClientIds=false
                        regionId=DefaultRegion
                        registerBrokerTimeoutMills=24000
                        registerNameServerPeriod=30000
                        rejectPullConsumerEnable=false
                        rejectTransactionMessage=false
                        releaseLocksOnDisconnect=false
                        serverChannelMaxIdleTimeSeconds=120
                        serverLoadBalancerEnable=true
                        serverSocketBacklog=32768
                        serverSocketRcvBufSize=0
                        serverSocketSndBufSize=0
                        shortPollingTimeMills=1000
                        shutdownWaitTimeSeconds=30
                        slaveReadEnable=false
                        slaveTimeout=3000
                        slaveWarmUpEnable=true
                        startAcceptSendRequestTimeStamp=0
                        storePathCommitLog=/home/mq/store/commitlog
                        storePathRootDir=/home/mq/store
                        storeType=default
                        strictConfig=false
                        stuckQueueSeconds=60
                        syncFlushTimeout=5000
                        tieredBackup=false
                        tieredLocalBytes=0
                        tieredS3SdkDefaults=false
                        tieredS3VirtualHosted=false
                        tieredWindowSeconds=900
                        timerMaxDelaySec=259200
                        timerStartDeliverTime=false
                        timerStopDequeue=false
                        timerWheelEnable=true
                        tls.client.authServer=false
                        tls.client.verifyHostName=false
                        tls.enable=false
                        tls.server.authClient=false
                        tls.server.mode=permissive
                        tls.server.need.client.auth=none
                        traceOn=true
                        traceTopicEnable=false
                        transactionCheckInterval=30000
                        transactionCheckMax=15
                        transactionTimeOut=6000
                        validateSystemTopicWhenUpdateTopic=true
                        writeBufferHighWaterMark=0
                        writeBufferLowWaterMark=0
                        """.lines().toList());
    }

    @Test
    void nameServersComeFromTheSameSourcesAsInApacheRocketMq() throws Exception {
        Path file = Files.writeString(folder.resolve("broker.conf"), "namesrvAddr=file:9876\n");
        Map<String, String> variables = Map.of("NAMESRV_ADDR", "environment:9876;other:9876");

        BrokerConfig without =
                BrokerConfig.reader().flags(Map.of("brokerName", "a")).build();
        assertThat(without.list(BrokerKeys.NAMESRV_ADDR)).isEmpty();
        assertThat(without.remarks())
                .containsExactly("no name servers: clients cannot find this broker; set namesrvAddr (-n host:9876)");
        assertThat(BrokerConfig.reader().environment(variables).build().list(BrokerKeys.NAMESRV_ADDR))
                .containsExactly("environment:9876", "other:9876");
        assertThat(BrokerConfig.reader()
                        .systemProperties(Map.of("rocketmq.namesrv.addr", "property:9876"))
                        .environment(variables)
                        .build()
                        .get(BrokerKeys.NAMESRV_ADDR))
                .isEqualTo("property:9876");
        assertThat(BrokerConfig.reader()
                        .environment(variables)
                        .file(file)
                        .build()
                        .get(BrokerKeys.NAMESRV_ADDR))
                .isEqualTo("file:9876");
        assertThat(BrokerConfig.reader()
                        .file(file)
                        .flags(Map.of("namesrvAddr", "flag:9876"))
                        .build()
                        .get(BrokerKeys.NAMESRV_ADDR))
                .isEqualTo("flag:9876");
    }

    @Test
    void commitLogMovesWithTheRootDirectory() throws InvalidConfig {
        BrokerConfig moved = BrokerConfig.reader()
                .flags(Map.of("storePathRootDir", "/data/a"))
                .build();
        BrokerConfig apart = BrokerConfig.reader()
                .flags(Map.of("storePathRootDir", "/data/a", "storePathCommitLog", "/fast/log"))
                .build();

        assertThat(moved.place(BrokerKeys.STORE_PATH_COMMIT_LOG)).isEqualTo(Path.of("/data/a/commitlog"));
        assertThat(moved.configFolder()).isEqualTo(Path.of("/data/a/config"));
        assertThat(apart.place(BrokerKeys.STORE_PATH_COMMIT_LOG)).isEqualTo(Path.of("/fast/log"));
    }

    @ParameterizedTest
    @CsvSource({
        "fileReservedTime,720h",
        "fileReservedTime,-1",
        "flushDiskType,SYNC",
        "brokerRole,REPLICA",
        "brokerPermission,R"
    })
    void retentionDurabilityAndWriteAccessAreNeverGuessed(String key, String value) throws Exception {
        Path file = Files.writeString(folder.resolve("broker.conf"), key + "=" + value);

        assertThatThrownBy(() -> BrokerConfig.reader().file(file).build())
                .isInstanceOf(InvalidConfig.class)
                .hasMessageContaining(key + "=[" + value + "]");
    }

    @Test
    void apacheConfigFileIsAcceptedAndUnusedKeysAreReported() throws Exception {
        // The file that ships with Apache RocketMQ, and common additions.
        Path file = Files.writeString(folder.resolve("broker.conf"), """
                brokerClusterName = DefaultCluster
                brokerName = broker-a
                namesrvAddr = ns:9876
                brokerId = 0
                deleteWhen = 04
                fileReservedTime = 48
                brokerRole = ASYNC_MASTER
                flushDiskType = ASYNC_FLUSH
                sendMessageThreadPoolNums=16
                useEpollNativeSelector=true
                autoCreateTopicEnabel=false
                """);

        BrokerConfig config = BrokerConfig.reader().file(file).build();

        assertThat(config.get(BrokerKeys.FILE_RESERVED_TIME)).isEqualTo(48);
        assertThat(config.printed())
                .contains("brokerConfigPath=" + file + "\n", "sendMessageThreadPoolNums=16\n", "brokerId=0\n");
        assertThat(config.remarks())
                .as("not what is as it would be without the file")
                .hasSize(3)
                .anySatisfy(line -> assertThat(line).contains("sendMessageThreadPoolNums", "no effect"))
                .anySatisfy(line ->
                        assertThat(line).contains("autoCreateTopicEnabel", "did you mean autoCreateTopicEnable?"));
    }

    @Test
    void settingsThatWouldSilentlyBeLostFailStartup() {
        Map<String, String> flags = Map.of(
                "brokerRole", "SLAVE",
                "enableDLegerCommitLog", "true",
                "storeType", "defaultRocksDB",
                "authorizationEnabled", "TRUE",
                "readOnlyCommitLogStorePaths", "/old",
                "fetchNamesrvAddrByAddressServer", "true");

        assertThatThrownBy(() -> BrokerConfig.reader().flags(flags).build())
                .isInstanceOf(InvalidConfig.class)
                .hasMessageContainingAll(
                        "brokerRole=SLAVE needs a brokerId above 0",
                        "enableDLegerCommitLog=true: DLedger has another log format",
                        "storeType=defaultRocksDB: topics",
                        "set authenticationEnabled=true too",
                        "readOnlyCommitLogStorePaths=/old: messages are kept in one directory",
                        "fetchNamesrvAddrByAddressServer=true: name its servers in namesrvAddr")
                .hasMessageNotContaining("\n");
    }

    @Test
    void controllerModeNeedsControllers() {
        assertThatThrownBy(() -> BrokerConfig.reader()
                        .flags(Map.of("enableControllerMode", "true", "haAllow", "host"))
                        .build())
                .hasMessageContainingAll("needs controllerAddr", "haAllow: [host] is no address");
    }

    @Test
    void everyBadValueIsListedInOneMessage() {
        Map<String, String> flags = Map.of(
                "maxHashSlotNum", "100000000",
                "maxIndexNum", "100000000",
                "flushDiskType", "sync",
                "brokerPermission", "8",
                "deleteWhen", "04;24",
                "messageDelayLevel", "1s 5x",
                "namesrvAddr", "a:1;b",
                "brokerName", "a/b",
                "consumerLostAfterMillis", "5500",
                "storePathCommitLog", "/a,/b");

        assertThatThrownBy(() -> BrokerConfig.reader().flags(flags).build())
                .isInstanceOf(InvalidConfig.class)
                .hasMessageContainingAll(
                        "maxIndexNum 100000000 make files of",
                        "flushDiskType=[sync]",
                        "one of ASYNC_FLUSH, SYNC_FLUSH",
                        "brokerPermission=[8]",
                        "deleteWhen: [24] is not an hour",
                        "[5x] is no delay",
                        "namesrvAddr: ",
                        "brokerName",
                        "consumerLostAfterMillis=5500 leaves less than 1000 ms",
                        "storePathCommitLog=/a,/b");
    }

    @Test
    void stuckQueueTimeoutMustExceedALongPoll() throws InvalidConfig {
        assertThatThrownBy(() -> BrokerConfig.reader()
                        .flags(Map.of("stuckQueueSeconds", "29"))
                        .build())
                .isInstanceOf(InvalidConfig.class)
                .hasMessageContaining("stuckQueueSeconds=29 would report");
        for (String possible : new String[] {"0", "30"}) {
            BrokerConfig.reader().flags(Map.of("stuckQueueSeconds", possible)).build();
        }
    }

    @Test
    void aBrokerThatListensOnOneAddressIsReachedByThat() throws InvalidConfig {
        BrokerConfig bound =
                BrokerConfig.reader().flags(Map.of("bindAddress", "127.0.0.1")).build();

        assertThat(bound.get(BrokerKeys.BROKER_IP1)).isEqualTo("127.0.0.1");
        assertThat(BrokerConfig.reader().build().get(BrokerKeys.BROKER_IP1)).isNotEmpty();
        assertThat(bound.get(BrokerKeys.BROKER_NAME)).isNotEmpty();
    }

    @Test
    void aNameIsRegisteredAsItIsAndLookedUpForWhatMustBeNumeric() throws InvalidConfig {
        BrokerConfig named =
                BrokerConfig.reader().flags(Map.of("brokerIP1", "localhost")).build();
        assertThat(named.address()).isEqualTo("localhost:10911");
        assertThat(named.host()).hasToString("127.0.0.1:10911");

        BrokerConfig bound =
                BrokerConfig.reader().flags(Map.of("bindAddress", "localhost")).build();
        assertThat(bound.address())
                .as("the name may mean another address elsewhere")
                .isEqualTo("127.0.0.1:10911");
    }

    @ParameterizedTest
    @CsvSource({
        "brokerIP1, nowhere.invalid, brokerIP1=nowhere.invalid is not an address",
        "bindAddress, nowhere.invalid, bindAddress=nowhere.invalid is not an address",
        "listenPort, 0, listenPort=0: clients know a broker by its port"
    })
    void unreachableAddressFailsStartup(String key, String value, String problem) {
        assertThatThrownBy(() -> BrokerConfig.reader().flags(Map.of(key, value)).build())
                .isInstanceOf(InvalidConfig.class)
                .hasMessageContaining(problem);
    }

    @Test
    void aPublicAddressIsPreferredAndOfPrivateOnesTheLast() throws Exception {
        assertThat(best("10.0.0.1", "192.168.0.1")).isEqualTo("192.168.0.1");
        assertThat(best("10.0.0.1", "1.2.3.4", "5.6.7.8", "192.168.0.1")).isEqualTo("1.2.3.4");
        assertThat(best("127.0.0.1", "10.0.0.1", "2001:db8::1")).isEqualTo("10.0.0.1");
        assertThat(best("127.0.0.1", "fe80::1", "2001:db8::1")).isEqualTo("2001:db8:0:0:0:0:0:1");
        assertThat(best()).isEqualTo("127.0.0.1");
    }

    private static String best(String... addresses) throws Exception {
        InetAddress[] parsed = new InetAddress[addresses.length];
        for (int i = 0; i < addresses.length; i++) {
            parsed[i] = InetAddress.getByName(addresses[i]);
        }
        return LocalHost.best(List.of(parsed)).getHostAddress();
    }

    @Test
    void secretsAreNeverShown() throws InvalidConfig {
        BrokerConfig config = BrokerConfig.reader()
                .flags(Map.of("innerClientAuthenticationCredentials", "secret", "tls.server.keyPassword", "secret"))
                .build();

        assertThat(config.get(ServerKeys.TLS_PASSWORD)).isEqualTo("secret");
        assertThat(config.printed()).doesNotContain("secret");
    }

    @Test
    void everyDefaultIsWithinItsOwnRange() throws InvalidConfig {
        assertThat(BrokerConfig.reader().build().catalog().all()).allSatisfy(key -> {
            assertThat(key.parse(key.defaultValue().toString())).isEqualTo(key.defaultValue());
            assertThat(key.use() == ConfigKey.Use.START || key.sentence().endsWith("."))
                    .isTrue();
        });
    }
}
