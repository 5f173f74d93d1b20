package io.pharos.protocol.internal.replication;

/** The entries of a broker's runtime info that tools and other brokers read. {@link Build} names those of the build. */
public final class RuntimeKeys {
    /** {@code master} or {@code slave}. */
    public static final String ROLE = "pharosRole";

    /** The replica's id in its broker group. */
    public static final String REPLICA_ID = "pharosReplicaId";

    /** The addresses of the controllers, separated by semicolons. */
    public static final String CONTROLLER_ADDR = "pharosControllerAddr";

    /** The epoch of the group's current master. */
    public static final String MASTER_EPOCH = "pharosMasterEpoch";

    /** The ids of the replicas that are in sync. */
    public static final String SYNC_STATE_SET = "pharosSyncStateSet";

    /** The number of replicas that must be in sync for a send. */
    public static final String MIN_IN_SYNC_REPLICAS = "pharosMinInSyncReplicas";

    /** The epochs of the commit log, in the form of {@link Epoch#format}. */
    public static final String LOG_EPOCHS = "pharosLogEpochs";

    /** The offset at which the commit log is corrupt; absent if it is intact. */
    public static final String LOG_CORRUPT_AT = "pharosLogCorruptAt";

    /** Whether the commit log lacks messages that have not expired. */
    public static final String LOG_LACKS_UNEXPIRED = "pharosLogLacksUnexpired";

    /** The number of corrupt messages that consumers have skipped since the start. */
    public static final String CORRUPT_MESSAGES = "pharosCorruptMessages";

    /** The number of pending timers that have a name; absent if there is none. */
    public static final String NAMED_TIMERS = "pharosNamedTimers";

    /** Why the store rejects writes; absent if it accepts them. */
    public static final String STORE_PROBLEM = "pharosStoreProblem";

    /** Why replication fails; absent if it works. */
    public static final String REPLICATION_PROBLEM = "pharosReplicationProblem";

    /** Why registration with a name server fails; absent if it works. */
    public static final String REGISTRATION_PROBLEM = "pharosRegistrationProblem";

    /** The permission that applies to sends now. */
    public static final String ENFORCED_PERMISSION = "pharosEnforcedPermission";

    /** The time until a changed permission applies. */
    public static final String PERMISSION_GRACE_MILLIS_LEFT = "pharosPermissionGraceMillisLeft";

    /** See {@link LateSends}; absent if there are none. */
    public static final String LATE_SENDS = "pharosLateSends";

    /** The number of unresolved transactions. */
    public static final String OPEN_TRANSACTIONS = "pharosOpenTransactions";

    /** {@code off}, {@code report-only}, {@code authentication-only} or {@code enforced}. */
    public static final String ACCESS_MODE = "pharosAccessMode";

    /** The number of users whose secrets the broker cannot decrypt. */
    public static final String UNREADABLE_SECRETS = "pharosUnreadableSecrets";

    /** The keys that the group has changed at run time, one in each line; absent if there are none. */
    public static final String CHANGED_SETTINGS = "pharosChangedSettings";

    /** The number of topics that have lite topics although their type is no longer LITE; absent if there are none. */
    public static final String FORMER_LITE_PARENTS = "pharosFormerLiteParents";

    private RuntimeKeys() {}
}
