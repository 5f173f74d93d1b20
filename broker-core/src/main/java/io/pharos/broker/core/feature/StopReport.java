package io.pharos.broker.core.feature;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a stop leaves undone. Used by the stopping thread only. */
public final class StopReport {
    private static final Logger LOG = LoggerFactory.getLogger(StopReport.class);

    private final Map<String, String> unnotified = new TreeMap<>();
    private final List<String> problems = new ArrayList<>();
    private long delayed;
    private boolean snapshotsFailed;
    private boolean isHandedOver;

    /** Adds a sentence for the operator. */
    public void problem(String sentence) {
        problems.add(sentence);
    }

    /** Reports the first failure to write the last snapshots. */
    public void snapshotsFailed(Exception failure) {
        if (!snapshotsFailed) {
            snapshotsFailed = true;
            LOG.error("snapshots not written, the next start replays the commit log", failure);
            problem(
                    "offsets were not stored in their file, and topics may not be; start this broker again before you hand"
                            + " its store to Apache RocketMQ: " + failure.getMessage());
        }
    }

    public boolean haveSnapshotsFailed() {
        return snapshotsFailed;
    }

    /** Adds name servers that were not notified, with the reason. */
    public void unnotified(Map<String, String> nameServers) {
        unnotified.putAll(nameServers);
    }

    public Map<String, String> unnotified() {
        return unnotified;
    }

    /** Sets the number of delayed messages that wait for the next start. */
    public void delayed(long messages) {
        delayed = messages;
    }

    /** Apache RocketMQ is to start next, and delivers the delayed messages. */
    public void handedOver() {
        isHandedOver = true;
    }

    public long delayed() {
        return isHandedOver ? 0 : delayed;
    }

    public List<String> problems() {
        return problems;
    }
}
