package io.pharos.broker.admin.catalog;

import java.time.Duration;

/**
 * What a broker knows of its cluster, and all transitions of that. It is immutable, does no I/O, and is given the monotonic time.
 *
 * <pre>
 * link        event                                        next        while in the first state
 * STARTING    a name server responds                       CONNECTED   no registration; no expiry for up to 10 minutes
 * CONNECTED   no name server responds                      CUT_OFF
 * CUT_OFF     a name server responds                       CONNECTED   no new registration
 * any         15 s pass between two ticks                  THAWED
 * THAWED      a later round applies what it has fetched    CONNECTED   no new registration, and no user is admitted
 * THAWED      10 s pass                                    CUT_OFF
 *
 * coverage    event                                        next
 * NONE        another master, or its own, responds         SOME        noted names are refused
 * SOME        all members respond                          ALL         noted names are refused
 * ALL         a name server has a new note                 SOME
 *
 * records     event                                        next
 * any         a slave sees its own master                  DELEGATED
 * any         another master sends its catalog             BINDING     users in the records of Pharos 1.2.0 are refused
 * DELEGATED   the slave is promoted                        BINDING
 * BINDING     no member keeps a catalog                    IGNORED
 * </pre>
 *
 * @param unansweredRounds in a row, in which no registered master has responded to this master
 * @param sinceNanos when the broker started or thawed
 */
record ExchangeState(
        Link link, Coverage coverage, Records records, int unansweredRounds, long sinceNanos, long tickNanos) {
    /** The time between two ticks after which a command may have counted the broker as down. */
    static final Duration MIN_FREEZE = Duration.ofSeconds(15);

    /** A broker must serve while all name servers are down. */
    static final Duration MAX_THAW = Duration.ofSeconds(10);

    /** Nor may its disk fill up then. */
    static final Duration MAX_EXPIRY_HOLD = Duration.ofMinutes(10);

    static final int MAX_UNANSWERED_ROUNDS = 20;

    /** Whether the broker has the name servers' current notes. */
    enum Link {
        STARTING,
        CONNECTED,
        CUT_OFF,
        THAWED
    }

    /** With which members it has compared its catalog since its latest note. */
    enum Coverage {
        NONE,
        SOME,
        ALL
    }

    /** What the name servers' records of Pharos 1.2.0 mean for it. */
    enum Records {
        BINDING,
        /** Its master refuses what they name. */
        DELEGATED,
        /** Nobody can tell it their values, so it serves as the build that has left them. */
        IGNORED
    }

    /** What the masters of the other groups have done in a round, from the most to the least useful. */
    enum Peers {
        SENT_CATALOG,
        /** One runs, and refuses the exchange. */
        REFUSED,
        /** One that keeps the catalog is registered, and none has responded. */
        UNRESPONSIVE,
        ABSENT
    }

    /** {@code areAll}: every member has sent its catalog, or keeps none. */
    record Comparison(Peers peers, boolean areAll, boolean isMaster, boolean followsOwnMaster) {}

    static ExchangeState starting(long nowNanos) {
        return new ExchangeState(Link.STARTING, Coverage.NONE, Records.BINDING, 0, nowNanos, nowNanos);
    }

    /** The ticks begin now, so a long recovery is no freeze. */
    ExchangeState started(long nowNanos) {
        return new ExchangeState(link, coverage, records, unansweredRounds, nowNanos, nowNanos);
    }

    ExchangeState ticked(long nowNanos) {
        if (hasMissedTicks(nowNanos)) {
            return new ExchangeState(Link.THAWED, coverage, records, unansweredRounds, nowNanos, nowNanos);
        }
        boolean isOver = link == Link.THAWED && nowNanos - sinceNanos >= MAX_THAW.toNanos();
        return new ExchangeState(
                isOver ? Link.CUT_OFF : link, coverage, records, unansweredRounds, sinceNanos, nowNanos);
    }

    ExchangeState noted() {
        Coverage next = coverage == Coverage.ALL ? Coverage.SOME : coverage;
        return new ExchangeState(link, next, records, unansweredRounds, sinceNanos, tickNanos);
    }

    ExchangeState compared(Comparison round) {
        boolean hasReachedAny = coverage != Coverage.NONE
                || round.followsOwnMaster
                || round.peers == Peers.SENT_CATALOG
                || round.peers == Peers.REFUSED;
        boolean areAll = hasReachedAny && round.areAll;
        return new ExchangeState(
                link,
                areAll || coverage == Coverage.ALL ? Coverage.ALL : hasReachedAny ? Coverage.SOME : Coverage.NONE,
                recordsAfter(round, areAll),
                round.isMaster && round.peers == Peers.UNRESPONSIVE ? unansweredRounds + 1 : 0,
                sinceNanos,
                tickNanos);
    }

    private Records recordsAfter(Comparison round, boolean areAll) {
        if (round.followsOwnMaster) {
            return Records.DELEGATED;
        } else if (round.peers == Peers.SENT_CATALOG) {
            return Records.BINDING;
        }
        Records kept = records == Records.DELEGATED && round.isMaster ? Records.BINDING : records;
        return kept == Records.BINDING && areAll ? Records.IGNORED : kept;
    }

    /**
     * A round has ended, and the broker refuses what it must.
     *
     * @param isPrompt whether the round has counted all that it fetched as due
     */
    ExchangeState finished(boolean hasNameServer, boolean isPrompt, long beganNanos) {
        Link next = switch (link) {
            case STARTING -> hasNameServer ? Link.CONNECTED : link;
            case CONNECTED, CUT_OFF -> hasNameServer ? Link.CONNECTED : Link.CUT_OFF;
            case THAWED -> hasNameServer && isPrompt && beganNanos - sinceNanos >= 0 ? Link.CONNECTED : link;
        };
        return new ExchangeState(next, coverage, records, unansweredRounds, sinceNanos, tickNanos);
    }

    private boolean hasMissedTicks(long nowNanos) {
        return nowNanos - tickNanos > MIN_FREEZE.toNanos();
    }

    /** Also true before the first tick after a freeze, because the waiting requests may be served first. */
    boolean isThawing(long nowNanos) {
        return link == Link.THAWED || hasMissedTicks(nowNanos);
    }

    boolean mayRegister() {
        return link == Link.CONNECTED;
    }

    boolean holdsExpiry(long nowNanos) {
        return link == Link.STARTING && nowNanos - sinceNanos < MAX_EXPIRY_HOLD.toNanos();
    }

    boolean isUnanswered() {
        return unansweredRounds >= MAX_UNANSWERED_ROUNDS;
    }
}
