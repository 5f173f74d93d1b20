package io.pharos.broker.send.timer;

/**
 * How a {@link TimerQueue} writes its runs.
 *
 * @param prefix starts the names of the files
 * @param blockBytes the distance between indexed entries, and the size of a read
 * @param isHashed whether the first part of each key is a hash, so that a run gets a {@link HashFilter}
 */
record RunFormat(String prefix, int blockBytes, boolean isHashed) {
    /** Read in order. */
    static final RunFormat TIMERS = new RunFormat("timers-", 32 * 1024, false);

    /** Read at random places. */
    static final RunFormat NAMES = new RunFormat("timers-names-", 1024, true);
}
