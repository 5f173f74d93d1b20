package io.pharos.broker.config;

import static io.pharos.server.config.ConfigKey.flag;
import static io.pharos.server.config.ConfigKey.number;
import static io.pharos.server.config.ConfigKey.text;

import io.pharos.protocol.internal.mirror.ActiveRegion;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.access.AddressList;
import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.ConfigKey.Use;
import io.pharos.server.config.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The broker's keys for replication and failover. All but {@code haAllow}, {@code leaveRelaySeconds} and
 * those of mirroring are Apache's.
 */
public final class ReplicationKeys {
    private static final long HOUR_MILLIS = 3_600_000;

    public static final ConfigKey<Long> BROKER_ID = number(
            "brokerId",
            0,
            -1,
            Integer.MAX_VALUE,
            Use.START,
            "Id of a SLAVE, above 0 and unique in its group; a master is 0.");
    public static final ConfigKey<String> BROKER_IP2 = text(
            "brokerIP2",
            "",
            Use.START,
            "Host through which slaves with fixed roles fetch the log; by default brokerIP1.");
    public static final ConfigKey<Long> HA_LISTEN_PORT = number(
            "haListenPort",
            0,
            -1,
            65_535,
            Use.START,
            "Port for Apache RocketMQ slaves; 0 or less means listenPort + 1.");
    public static final ConfigKey<String> HA_MASTER_ADDRESS = text(
            "haMasterAddress",
            "",
            Use.START,
            "The master's HA address, for a slave with a fixed role; by default the one that the name server gives.");
    public static final ConfigKey<Boolean> WARM_UP = flag(
            "slaveWarmUpEnable",
            true,
            Use.LIVE,
            "A slave of a busy group under a controller runs a master's code once on a scratch store.");
    public static final ConfigKey<String> HA_ALLOW = text(
            "haAllow",
            "",
            Use.START,
            "Addresses and networks that may replicate besides the group's registered slaves.");
    public static final ConfigKey<Long> MAX_GAP = number(
            "haMaxGapNotInSync",
            268_435_456,
            1,
            Long.MAX_VALUE,
            Use.START,
            "Bytes of lag above which a SYNC_MASTER treats a slave as missing.");
    public static final ConfigKey<Long> HA_TIMEOUT = number(
            "haHousekeepingInterval",
            20_000,
            1_000,
            HOUR_MILLIS,
            Use.START,
            "Milliseconds of silence after which a replication connection is closed.");
    public static final ConfigKey<Long> SLAVE_TIMEOUT =
            number("slaveTimeout", 3_000, 1, HOUR_MILLIS, Use.START, "Milliseconds that a send waits for slaves.");
    public static final ConfigKey<Boolean> SLAVE_READ_ENABLE = flag(
            "slaveReadEnable",
            false,
            Use.LIVE,
            "Directs consumers that read from disk to a slave. Slaves serve consumers of a missing master regardless.");
    public static final ConfigKey<Boolean> CONTROLLER_MODE = flag(
            "enableControllerMode",
            false,
            Use.START,
            "The controller decides the role; brokerRole and brokerId are ignored.");
    public static final ConfigKey<String> CONTROLLER_ADDR =
            text("controllerAddr", "", Use.START, "The controllers, host:port separated by semicolons.");
    public static final ConfigKey<Long> MIN_IN_SYNC = number(
            "minInSyncReplicas",
            2,
            1,
            100,
            Use.START,
            "In controller mode, the copies that a message needs, the master's included.");
    public static final ConfigKey<Long> MAX_LAG = number(
            "haMaxTimeSlaveNotCatchup",
            1_500,
            1,
            HOUR_MILLIS,
            Use.START,
            "In controller mode, milliseconds of lag after which a slave leaves the sync state set; at least 500 apply.");
    public static final ConfigKey<Long> CONTROLLER_TIMEOUT = number(
            "controllerHeartBeatTimeoutMills",
            2_000,
            1,
            HOUR_MILLIS,
            Use.START,
            "Milliseconds of silence after which the controller replaces a master; at least 1000 apply.");
    public static final ConfigKey<Boolean> LEARNER = flag(
            "asyncLearner", false, Use.START, "In controller mode, the replica is never waited for and never elected.");
    public static final ConfigKey<Long> LEAVE_RELAY_SECONDS = number(
            "leaveRelaySeconds",
            35,
            0,
            3_600,
            Use.START,
            "How long a stopping master relays its clients' requests to its successor.");

    public static final ConfigKey<String> MIRROR_REGION = text(
            "mirrorRegion",
            "",
            Use.START,
            "In controller mode, the name of this broker's region, if its group has replicas in two regions.");
    public static final ConfigKey<Boolean> MIRROR_STANDBY = flag(
            "mirrorStandby",
            false,
            Use.START,
            "This broker's region starts as the standby. It has no effect once the broker knows the active region.");
    public static final ConfigKey<Long> MIRROR_MAX_LAG_SECONDS = number(
            "mirrorMaxLagSeconds",
            0,
            0,
            86_400,
            Use.LIVE,
            "The master refuses sends while every standby lags by more than this; 0 for no limit.");

    public static final List<ConfigKey<?>> ALL = List.of(
            BROKER_ID,
            BROKER_IP2,
            HA_LISTEN_PORT,
            HA_MASTER_ADDRESS,
            WARM_UP,
            HA_ALLOW,
            MAX_GAP,
            HA_TIMEOUT,
            SLAVE_TIMEOUT,
            SLAVE_READ_ENABLE,
            CONTROLLER_MODE,
            CONTROLLER_ADDR,
            MIN_IN_SYNC,
            MAX_LAG,
            CONTROLLER_TIMEOUT,
            LEARNER,
            LEAVE_RELAY_SECONDS,
            MIRROR_REGION,
            MIRROR_STANDBY,
            MIRROR_MAX_LAG_SECONDS);

    private ReplicationKeys() {}

    /** What is wrong with these keys, a sentence each. */
    public static List<String> problems(Settings config, String role) {
        List<String> problems = new ArrayList<>();
        if (config.get(CONTROLLER_MODE)) {
            if (config.list(CONTROLLER_ADDR).isEmpty()) {
                problems.add("enableControllerMode=true needs controllerAddr: the addresses in controllerDLegerPeers");
            }
            config.list(CONTROLLER_ADDR).stream()
                    .map(Names::addressProblem)
                    .filter(Objects::nonNull)
                    .forEach(problem -> problems.add(CONTROLLER_ADDR + ": " + problem));
        } else if (role.equals("SLAVE") && config.get(BROKER_ID) <= 0) {
            problems.add("brokerRole=SLAVE needs a brokerId above 0; 0 is the master's");
        }
        try {
            var unused = AddressList.parse(config.get(HA_ALLOW));
        } catch (IllegalArgumentException invalid) {
            problems.add(HA_ALLOW + ": " + invalid.getMessage());
        }
        Stream.ofNullable(mirrorProblem(config)).forEach(problems::add);
        return problems;
    }

    private static @Nullable String mirrorProblem(Settings config) {
        String region = config.get(MIRROR_REGION);
        if (region.isEmpty()) {
            return config.get(MIRROR_STANDBY)
                    ? "mirrorStandby=true needs mirrorRegion: the name of this broker's region"
                    : null;
        }
        if (!config.get(CONTROLLER_MODE)) {
            return "mirrorRegion needs enableControllerMode=true, with controllers in this broker's region";
        }
        String problem = ActiveRegion.nameProblem(region);
        return problem == null ? null : MIRROR_REGION + ": " + problem;
    }
}
