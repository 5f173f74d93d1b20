package io.pharos.protocol.internal.replication;

import io.pharos.protocol.frame.ExtFields;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The build that a Pharos server runs.
 *
 * <p>Servers report it in these places. One that reports nothing has level 1.
 *
 * <ul>
 *   <li>Ext fields of the responses to LIST_FENCES and CONTROLLER_GET_METADATA_INFO (1005): {@code pharosVersion},
 *       {@code pharosFeatureLevel}
 *   <li>Ext fields of REGISTER_BROKER (103), and of GET_DECISIONS and its response: The same. Pharos 1.5 lacks them there.
 *   <li>A broker's runtime info (28): The same, and {@code pharosGroupFeatureLevel}
 *   <li>The response to LIST_FENCES, and the runtime info: {@code pharosFailingJobs} has a line for each failing
 *       background job, if there is any
 *   <li>CONTROLLER_GET_SYNC_STATE_DATA (1006): {@code pharosAllGroups=true} asks for every group that the controller
 *       knows
 *   <li>The response to CONTROLLER_GET_SYNC_STATE_DATA (1006): {@code pharosGroupFeatureLevel} for each group, and the
 *       last {@code pharosFeatureLevel} of each replica
 *   <li>The end of OPEN_REPLICATION: The slave's level (4 bytes) and version. A slave that is not supported, or is below
 *       the group's level, gets code 16.
 *   <li>The end of REPLICA_HEARTBEAT: The replica's level and version, and the level that its log uses
 *   <li>The end of that response: The level of the group and of each member, 4 bytes each
 * </ul>
 *
 * <p>Readers of these binary bodies ignore trailing bytes. The controller's Raft log and snapshots carry the levels in
 * the same way, so controllers of different builds can share them.
 *
 * @param version the release and the commit, such as {@code 1.0.0+1a2b3c4d}; builds before 1.0.0 have no commit
 * @param featureLevel the highest level of replicated state that it understands
 */
public record Build(String version, int featureLevel) {
    /** The level of a new group, and of a build that reports none. */
    public static final int BASE_LEVEL = 1;

    /** Raise it for each release that adds a kind of replicated state. docs/operations/upgrade.md lists the levels. */
    public static final int MAX_LEVEL = 8;

    /** The level that Pharos 1.5 supports, and no earlier release. Every server in a cluster supports at least this level. */
    public static final int OLDEST_SUPPORTED_LEVEL = 8;

    public static final String VERSION_KEY = "pharosVersion";
    public static final String LEVEL_KEY = "pharosFeatureLevel";

    /** Names the level that a group uses, in runtime info and in the controller's responses. */
    public static final String GROUP_LEVEL_KEY = "pharosGroupFeatureLevel";

    /** The field in which a name server identifies its process. The value changes with each start. */
    public static final String RUN_KEY = "pharosRun";

    /** The field in which a server lists its failing background jobs, one on each line. It is absent without any. */
    public static final String FAILING_JOBS_KEY = "pharosFailingJobs";

    /** The field with the end of a server's TLS certificate, in milliseconds since 1970. It is absent without one. */
    public static final String CERTIFICATE_EXPIRY_KEY = "pharosCertificateExpiry";

    public static final Build CURRENT = new Build(ownVersion(), MAX_LEVEL);

    /** A build that predates feature levels. */
    public static final Build UNREPORTED = new Build("unknown", BASE_LEVEL);

    private static String ownVersion() {
        Properties build = new Properties();
        try (InputStream in = Build.class.getResourceAsStream("build.properties")) {
            if (in != null) {
                build.load(in);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("the jar of pharos-protocol is unreadable", failure);
        }
        return build.getProperty("version", "unpackaged");
    }

    /**
     * Returns whether this release works with a Pharos server of that build, which must be 1.5 or later. Do not call it
     * for a server of Apache RocketMQ, which reports no build.
     */
    public boolean isSupported() {
        return featureLevel >= OLDEST_SUPPORTED_LEVEL;
    }

    /** Returns the remedy for a server whose build is not {@linkplain #isSupported supported}. */
    public static String upgradePath() {
        return "upgrade every server to Pharos 1.5 first, or stop the cluster and start the new release on its data";
    }

    /** Returns the refusal of a server whose build is not supported. {@code server} is a text such as {@code broker 10.0.0.7:10911}. */
    public static String refusalOf(String server) {
        return server + " runs a Pharos release before 1.5; " + upgradePath();
    }

    /** Whether the fields of a request or a response name the sender's build. */
    public static boolean isNamedIn(ExtFields fields) {
        return fields.get(VERSION_KEY) != null;
    }

    /** Writes the trailing fields of a body. */
    public void write(DataOutput out) throws IOException {
        out.writeInt(featureLevel);
        out.writeUTF(version);
    }

    /** Reads the trailing fields of a body. */
    public static Build read(DataInputStream in) throws IOException {
        if (in.available() == 0) {
            return UNREPORTED;
        }
        int level = in.readInt();
        return new Build(in.readUTF(), level);
    }

    /** Adds the fields that {@link #from} reads to a response. */
    public ExtFields addTo(ExtFields fields) {
        ExtFields.Builder all = ExtFields.builder();
        fields.forEach(all::put);
        return all.put(VERSION_KEY, version).put(LEVEL_KEY, featureLevel).build();
    }

    /** Reads response fields or runtime info of a Pharos server. */
    public static Build from(Function<String, @Nullable String> fields) {
        String version = fields.apply(VERSION_KEY);
        return version == null ? UNREPORTED : new Build(version, parseLevel(fields.apply(LEVEL_KEY)));
    }

    /** A missing or malformed level counts as the lowest. */
    public static int parseLevel(@Nullable String text) {
        return text != null && text.matches("[1-9]\\d{0,8}") ? Integer.parseInt(text) : BASE_LEVEL;
    }
}
