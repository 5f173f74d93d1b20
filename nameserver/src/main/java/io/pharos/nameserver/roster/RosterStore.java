package io.pharos.nameserver.roster;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.roster.BrokerRoster;
import io.pharos.protocol.internal.roster.RosterEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds and stores the {@link RosterState} of this name server. Thread-safe; only {@link #save} blocks. */
public final class RosterStore {
    public static final String FILE = "brokers.json";

    private static final Logger LOG = LoggerFactory.getLogger(RosterStore.class);
    private static final int GENERATIONS = 3;

    private final @Nullable GenerationalFile file;
    private final Clock clock;
    private final Object saving = new Object();
    private volatile RosterState current = RosterState.EMPTY;
    private RosterState saved = RosterState.EMPTY;
    private int corruptFiles;

    private RosterStore(@Nullable GenerationalFile file, Clock clock) {
        this.file = file;
        this.clock = clock;
    }

    /** A roster that is never saved. */
    public static RosterStore inMemory(Clock clock) {
        return new RosterStore(null, clock);
    }

    /** Loads the newest valid generation. Without one, the roster starts empty, and fills from registrations and peers. */
    public static RosterStore open(Path directory, FileOps files, Clock clock) throws IOException {
        GenerationalFile file = GenerationalFile.sealed(directory.resolve(FILE), GENERATIONS, files);
        GenerationalFile.Loaded loaded = file.load();
        loaded.problems().forEach(problem -> LOG.error("roster file corrupt problem=[{}]", problem));
        RosterStore store = new RosterStore(file, clock);
        store.corruptFiles = loaded.problems().size();
        try {
            loaded.content()
                    .ifPresent(content -> store.merge(
                            BrokerRoster.decode(ByteBuffer.wrap(content)).groups()));
        } catch (RequestFailed unreadable) {
            throw new IOException(
                    "cannot read " + file.path() + ": " + unreadable.remark()
                            + "; start the version that wrote it, or move it away, which forgets the broker groups that are down",
                    unreadable);
        }
        store.saved = store.current;
        return store;
    }

    public int corruptFiles() {
        return corruptFiles;
    }

    public RosterState current() {
        return current;
    }

    public List<RosterEntry> groups() {
        return current.all().toList();
    }

    /** Applies a transition, and returns the state before it. */
    public synchronized RosterState update(UnaryOperator<RosterState> transition) {
        RosterState before = current;
        current = transition.apply(before);
        return before;
    }

    /** Adopts what a peer knows. */
    public void merge(Collection<RosterEntry> others) {
        update(roster -> roster.merge(others, clock.wallMillis()));
    }

    /** Writes the roster if it has changed. */
    public void save() throws IOException {
        synchronized (saving) {
            RosterState now = current;
            if (file != null && !now.equals(saved)) {
                file.write(new BrokerRoster(now.all().toList(), List.of()).encode());
            }
            saved = now;
        }
    }
}
