package io.pharos.broker.replication.mirror;

import io.pharos.protocol.internal.mirror.ActiveRegion;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The broker around a {@link Region}. */
public interface MirrorHost {
    /** Of both regions. */
    List<String> nameServers();

    MirrorFacts facts();

    /** Applies all confirmed records to the {@link #facts}. Blocks. */
    void catchUp() throws IOException;

    /** Appends a seal to the fenced log, and returns the log's end. */
    long appendSeal(ActiveRegion next);

    /** Keeps the active region for the next start. Blocks. */
    void remember(ActiveRegion active) throws IOException;

    /** The setting {@code mirrorMaxLagSeconds}; zero for no limit. */
    Duration maxLag();
}
