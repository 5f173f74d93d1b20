/** The responses of the JSON API. Null is unknown. */
declare namespace Api {
    type Outcome = { target: string; ok: boolean; detail: string };
    type Report<T> = T & { failures: Outcome[] };
    type Change = { outcomes: Outcome[]; warnings?: string[] };
    type User = { name: string | null; role: "viewer" | "operator"; clusterUser?: true; proxied?: true };

    type Stats = {
        version: string;
        uptimeSeconds: number;
        inPerSecond: number | null;
        outPerSecond: number | null;
        diskPercent: number | null;
    };
    type Verdict = {
        status:
            | "ok"
            | "stopped"
            | "too_few_replicas"
            | "store_failure"
            | "unknown"
            | "unreachable"
            | "no_master"
            | "group_down";
        reason: string;
    };
    type ReplicaState = "up" | "denied" | "unreachable" | "unregistered" | "down";
    type Replica = {
        id: number;
        role: "master" | "slave";
        state: ReplicaState;
        address: string;
        lagBytes: number | null;
        stats: Stats | null;
    };
    type Fence = { topic: string | null; reason: string; by: string; since: string };
    type Broker = {
        cluster: string;
        name: string;
        writesStopped: boolean | null;
        fences: Fence[];
        replicas: Replica[];
        sends: Verdict;
        reads: Verdict;
    };
    type NameServer = { address: string; brokers: number | null };
    type Cluster = Report<{ cluster: { nameServers: NameServer[]; brokers: Broker[] } }>;
    type GroupReplica = {
        id: number;
        role: "master" | "slave";
        address: string;
        state: ReplicaState;
        inSync: boolean | null;
        problem: string | null;
    };
    type ReplicaGroup = { name: string; epoch: number | null; replicas: GroupReplica[] };
    type Controller = { address: string; role: "leader" | "follower" | "no_leader" | "failed"; problem: string | null };
    type Restart = { state: "running" | "interrupted" | "failed" | "done"; steps: { done: boolean }[]; detail: string };
    type MirrorReplica = {
        region: string | null;
        address: string;
        role: "master" | "slave" | "standby" | null;
        lagSeconds: number | null;
        lagBytes: number | null;
        problem: string | null;
    };
    type Mirror = { broker: string; activeRegion: string | null; replicas: MirrorReplica[] };
    type Replication = {
        groups: ReplicaGroup[];
        controllers: Controller[];
        restart: Restart | null;
        mirrors: Mirror[];
    };
    type Sample = { timeMillis: number; inPerSecond: number | null; outPerSecond: number | null; lag: number | null };
    type Point = {
        timeMillis: number;
        durationMillis: number;
        complete: boolean;
        producedPerSecond: number | null;
        deliveredPerSecond: number | null;
        consumedPerSecond: number | null;
        retriesPerSecond: number;
        deadLettersPerSecond: number;
        lag: number | null;
        ageMillis: number;
    };
    type History = Report<{ points: Point[] }>;
    type Size = { messages: number; bytes: number };
    type Letters = { pending: number; oldest: string | null; newest: string | null; growing: boolean };
    type Finding = {
        check: string;
        subject: string;
        problem: string;
        remedy: string;
        group: string | null;
        topic: string | null;
    };
    type Risk = { topic: string; messages: number; forSpace: boolean; leftMillis: number };

    type TopicSummary = {
        name: string;
        readQueues: number;
        writeQueues: number;
        permissions: string[];
        brokers: string[];
        size: Size | null;
    };
    type Topics = Report<{ topics: TopicSummary[]; total: number }>;
    type Placement = {
        broker: string;
        readQueues: number;
        writeQueues: number;
        permission: string;
        ordered: boolean;
        attributes: Record<string, string>;
        queues: { min: number; max: number }[];
        groups: string[];
    };
    type Topic = Report<{ brokers: Placement[]; size: Size | null }>;
    type RouteBroker = {
        brokerName: string;
        leftOut: string | null;
        queues: { read: number; write: number; stoppedBy: string[]; fences: { reason: string }[]; writable: boolean };
        members: { id: number; address: string; state: string; silentMillis: number | null }[];
    };
    type Explanation = {
        outcome: { result: string; summary: string };
        brokers: RouteBroker[];
        brokersLeftOut: number;
        left: { brokerName: string; why: string; agoMillis: number }[];
    };
    type Route = Report<{ nameServers: { nameServer: string; explanation: Explanation | null }[] }>;

    type GroupSummary = {
        ageMillis: number | null;
        name: string;
        members: number;
        lag: number | null;
        findings: number;
        paused: boolean;
        topics: string[];
        deadLetters: Letters | null;
        atRisk: Risk[];
    };
    type Groups = Report<{ groups: GroupSummary[]; total: number }>;
    type Queue = {
        topic: string;
        broker: string;
        queueId: number;
        offset: number | null;
        maxOffset: number;
        lag: number;
        ageMillis: number | null;
        stuck: string | null;
    };
    type Member = { clientId: string | null; address: string | null; language: string | null; held: number | null };
    type BlockedKey = {
        key: string;
        topic: string;
        broker: string;
        queueId: number;
        offset: number;
        messageId: string;
        ageMillis: number;
        attempts: number;
        holder: string | null;
        waiting: number;
    };
    type RetryOverride = { clientId: string; maxRetries: number | null; delays: string | null; retriesUnseen: boolean };
    type RetryPolicy = {
        maxRetries: number;
        backoff: string | null;
        limitsApacheClients: boolean;
        overrides: RetryOverride[];
    };
    type Failing = {
        messageId: string;
        topic: string;
        broker: string;
        key: string | null;
        attempt: number;
        failed: string;
        next: string;
        waiting: number;
        cause: string | null;
    };
    type Group = {
        name: string;
        attributes: Record<string, string>;
        blockedKeys: BlockedKey[];
        broadcastInstances: number | null;
        broadcasting: boolean;
        lag: number | null;
        members: Member[];
        subscriptions: Record<string, string>;
        queues: Queue[];
        findings: string[];
        ordered: boolean;
        paused: boolean;
        leftTopics: { topic: string; unconsumed: number }[];
        lanes: Lane[];
        pausedLanes: string[];
        retryPolicy: RetryPolicy;
        failing: Failing[];
        atRisk: Risk[];
        deadLetters: Letters | null;
    };
    type Lane = {
        group: string;
        rule: string;
        state: "base" | "open" | "closing" | "idle" | "closed";
        lag: number;
        rate: number;
        delivered: number;
        failures: number;
        deadLetters: number;
        problems: { problem: string; remedy: string }[];
    };
    type Effect = {
        broker: string;
        topic: string;
        queueId: number;
        from: number;
        to: number;
        messages: number;
        id: string | null;
    };
    type Move = {
        broker: string;
        queueId: number;
        from: number | null;
        to: number;
        redelivered: number;
        skipped: number;
    };

    type Message = {
        id: string;
        offsetId: string;
        topic: string;
        broker: string;
        queueId: number;
        offset: number;
        storeTime: string;
        bornTime: string;
        bornHost: string;
        reconsumeTimes: number;
        properties: Record<string, string>;
        bodyEncoding: "utf-8" | "base64" | "compressed-base64";
        body: string;
        bodyBytes: number;
        truncated: boolean;
        waiting: boolean;
    };
    type TraceStep = {
        time: string | null;
        event: string;
        group: string | null;
        broker: string;
        detail: string;
        waitsFor: string | null;
    };
    type Traces = Report<{ traces: { id: string; steps: TraceStep[] }[] }>;
    type Messages = Report<{ messages: Message[]; warnings?: string[] }>;
    type Positions = Record<string, number[]>;
    type Scan = Messages & { start: Positions; next: Positions; scanned: number; remaining: number };
    type Tail = Messages & { positions: Record<string, number[]>; skipped: number };

    type Blocker = { kind: string; subject: string; count: number; secondsLeft: number | null; detail: string };
    type DrainStatus = { safeToStop: boolean; blockers: Blocker[]; warnings: string[]; handedOver: number };
    type Drain = { running: boolean; status: DrainStatus | null; problem: string | null };
    type DrainPlan = { problems: string[]; warnings: string[] };

    type Timer = { name: string | null; dueTime: string; messageId: string; broker: string };
    type Timers = Report<{ page: { timers: Timer[]; nextCursor: string | null } }>;

    type LiteGroup = { group: string; lag: number; unacknowledged: number; clients: number; subscriptions: number };
    type LiteName = {
        name: string;
        broker: string;
        messages: number;
        unconsumed: number;
        subscribers: number;
        lastStoreTime: string;
    };
    type LiteTopics = Report<{ lite: { total: number; unread: number; groups: LiteGroup[]; names: LiteName[] } }>;

    type Quota = { kind: string; name: string; limits: Record<string, number | undefined>; brokers: string[] };
    type Quotas = Report<{ quotas: Quota[]; total: number }>;

    type Tier = {
        url: string;
        storedBytes: number;
        lagMillis: number;
        backup: boolean;
        backupMillis: number;
        problem: string;
    };
    type TopicStorage = {
        name: string;
        retentionHours: number;
        inherited: boolean;
        messages: number;
        localBytes: number;
        tierBytes: number;
        tierOnlyMessages: number;
        batched: boolean;
        unpackedBytes: number;
    };
    type BrokerStorage = { retentionHours: number; localBytes: number; tier: Tier | null; topics: TopicStorage[] };
    type Client = {
        id: string;
        host: string;
        language: string | null;
        endpoint: string | null;
        producerGroups: string[];
        brokers: string[];
    };
    type Clients = Report<{ clients: Client[]; total: number }>;
    type Storage = Report<{ brokers: { broker: string; storage: BrokerStorage }[] }>;

    type AclEntry = { policy: string; resource: string; actions: string[]; sourceIps: string[]; decision: string };
    type Account = { name: string; superUser: boolean; enabled: boolean; source: string; brokers: string[] };
    type BrokerUser = Account & { previousSecretUntil: string | null; entries: AclEntry[] };
    type BrokerUsers = Report<{ users: (Account & { entries: number })[]; total: number }>;
    type Decisions = Report<{ decisions: { broker: string; allowed: boolean; reason: string }[] }>;
    type Denial = {
        user: string;
        host: string;
        actions: string;
        resource: string;
        reason: string;
        served: boolean;
        count: number;
        last: string;
    };
    type Denials = Report<{ denials: Denial[]; total: number }>;
}
