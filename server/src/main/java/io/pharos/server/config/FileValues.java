package io.pharos.server.config;

import io.pharos.protocol.frame.Quoted;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Repairs values from a configuration file. Apache RocketMQ starts despite a faulty value of one of its keys, so Pharos
 * does too, with a warning. No other value is guessed.
 */
final class FileValues {
    private static final Pattern COMMENT_AFTER_TEXT = Pattern.compile("(^|\\s)(#|//\\s)");
    private static final Pattern COMMENT_AFTER_TYPED_VALUE = Pattern.compile("#|//|;");

    /** Apache RocketMQ's keys with an effect, for which a guess does little harm. */
    private static final Set<String> TUNING = Set.of("""
            accessMessageInMemoryMaxRatio autoCreateSubscriptionGroup autoCreateTopicEnable brokerId brokerTopicEnable
            channelExpiredTimeout cleanFileForciblyEnable clusterTest clusterTopicEnable controllerHeartBeatTimeoutMills
            defaultMessageRequestMode defaultPopShareQueueNum defaultThreadPoolNums defaultThreadPoolQueueCapacity
            defaultTopicQueueNums diskMaxUsedSpaceRatio diskSpaceCleanForciblyRatio diskSpaceWarningLevelRatio
            enableAllTopicList enablePropertyFilter enableShutdownGracefully enableSingleTopicRegister enableTopicList
            fetchNameSrvAddrByDnsLookup filterSupportRetry flushCommitLogLeastPages flushCommitLogThoroughInterval
            flushConsumerOffsetInterval flushIntervalCommitLog haHousekeepingInterval haListenPort haMaxGapNotInSync
            haMaxTimeSlaveNotCatchup initPopOffsetByCheckMsgInMem litePullMessageEnable
            liteSubscriptionCheckTimeoutMills longPollingEnable mappedFileSizeCommitLog mappedFileSizeConsumeQueue
            mapperFileSizeBatchConsumeQueue maxHashSlotNum maxIndexNum maxLiteSubscriptionCount maxMessageSize
            maxMsgsNumBatch maxTransferBytesOnMessageInDisk maxTransferBytesOnMessageInMemory
            maxTransferCountOnMessageInDisk maxTransferCountOnMessageInMemory messageIndexEnable
            metricsPromExporterPort minLiteTTl needWaitForService notifyMinBrokerIdChanged orderMessageEnable
            osPageCacheBusyTimeOutMills priorityOrderAsc recallMessageEnable registerBrokerTimeoutMills
            registerNameServerPeriod rejectTransactionMessage returnOrderTopicConfigToBroker
            serverChannelMaxIdleTimeSeconds serverLoadBalancerEnable serverSocketBacklog serverSocketRcvBufSize
            serverSocketSndBufSize shortPollingTimeMills shutdownWaitTimeSeconds slaveReadEnable slaveTimeout
            supportActingMaster syncFlushTimeout timerMaxDelaySec timerStopDequeue timerWheelEnable traceOn
            traceTopicEnable validateSystemTopicWhenUpdateTopic waitSecondsForService writeBufferHighWaterMark
            writeBufferLowWaterMark""".split("\\s+"));

    /**
     * Apache RocketMQ's keys whose defaults could delete messages early, keep fewer copies, discard transactions or accept
     * unwanted writes. Only a value with a clear meaning is repaired.
     */
    private static final Set<String> SAFETY = Set.of("""
            asyncLearner brokerPermission brokerRole enableControllerInNamesrv enableControllerMode fileReservedTime
            flushDiskType inSyncReplicas minInSyncReplicas transactionCheckInterval transactionCheckMax
            transactionTimeOut""".split("\\s+"));

    private final Consumer<String> warn;
    private final Consumer<String> guess;

    /**
     * Creates a reader of values.
     *
     * @param warn receives a remark on a value whose meaning is clear
     * @param guess receives a remark on a value that may mean something else
     */
    FileValues(Consumer<String> warn, Consumer<String> guess) {
        this.warn = warn;
        this.guess = guess;
    }

    /** Returns the value to parse, which is invalid if it must not be guessed; null to skip the entry. */
    @Nullable
    String repair(ConfigKey<?> key, String written) {
        if (key.isSecret()) {
            return written;
        }
        String value = withoutComment(key, written).trim();
        if (key.isText() && value.matches("([\"']).*\\1")) {
            guess.accept("the quotes are part of the value; properties files need none");
        }
        try {
            return key.parse(value).toString();
        } catch (IllegalArgumentException invalid) {
            String nearest = key.nearestValid(value);
            if (!mayGuess(key, value, nearest)) {
                return value;
            }
            guess.accept("[" + Quoted.bounded(value) + "] is not " + key.range() + "; using "
                    + (nearest == null ? "the default, " + key.defaultValue() : nearest));
            return nearest;
        }
    }

    private static boolean mayGuess(ConfigKey<?> key, String value, @Nullable String nearest) {
        if (!SAFETY.contains(key.name())) {
            return TUNING.contains(key.name()) || key.use() == ConfigKey.Use.NONE || key.use() == ConfigKey.Use.HIDDEN;
        } else if (key.defaultValue() instanceof Boolean) {
            return value.matches("(?i)|no|off|0");
        }
        // A negative number often means "unlimited", the opposite of the nearest bound.
        return value.isEmpty() || (nearest != null && !value.startsWith("-"));
    }

    private String withoutComment(ConfigKey<?> key, String value) {
        Matcher comment = (key.isText() ? COMMENT_AFTER_TEXT : COMMENT_AFTER_TYPED_VALUE).matcher(value);
        if (!comment.find()) {
            return value;
        }
        // Apache RocketMQ keeps the comment, so existing data and routes use the whole text as their path or name.
        boolean keep = key.isPath() || key.name().endsWith("Name");
        String used = (keep ? value : value.substring(0, comment.start())).trim();
        (keep ? guess : warn)
                .accept("a comment needs a line of its own; the value is read as [" + Quoted.bounded(used) + "]");
        return used;
    }
}
