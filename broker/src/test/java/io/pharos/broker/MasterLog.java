package io.pharos.broker;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.base.FileOps;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.role.Role;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.core.table.TableQuota;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.offset.QueueBounds;
import io.pharos.broker.state.topic.TopicSettings;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.message.Host;
import io.pharos.store.ArrivalListener;
import io.pharos.store.MessageStore;
import io.pharos.store.ReadLimits;
import io.pharos.store.StoreSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** A master's store and state log, so that tables under test store their changes as they do in a broker. */
public final class MasterLog implements AutoCloseable {
    private final Path directory;
    private final Clock clock;
    private final ArrivalListener arrivals;
    private int segmentBytes = 1 << 20;
    private MessageStore store;
    private StateLog state;
    private Role role;
    private CrashPoint crashPoint;

    /** Opens tables and attaches them to the log. */
    @FunctionalInterface
    public interface Tables<T> {
        T open() throws IOException;
    }

    public MasterLog(Path directory, Clock clock) {
        this(directory, clock, (topic, queueId, next) -> {});
    }

    public MasterLog(Path directory, Clock clock, ArrivalListener arrivals) {
        this.directory = directory;
        this.clock = clock;
        this.arrivals = arrivals;
    }

    /** Sets the segment size, which limits the size of one change. Call it before {@link #start}. */
    public MasterLog withSegmentBytes(int bytes) {
        segmentBytes = bytes;
        return this;
    }

    /** Opens the store, attaches the tables, replays the log and becomes the master. A running instance crashes first. */
    public <T> T start(Tables<T> tables) throws IOException {
        crash();
        StoreSettings settings =
                StoreSettings.in(directory, Host.parse("127.0.0.1:10911")).withSizes(segmentBytes, 1_000);
        store = MessageStore.open(settings, ReadLimits.DEFAULT, 1 << 20, clock, arrivals);
        state = new StateLog(store, directory.resolve("state"), FileOps.system(), new EventLoop("state"), clock);
        role = new Role();
        crashPoint = new CrashPoint();
        state.register(crashPoint);
        T opened = tables.open();
        state.start();
        state.lead();
        state.catchUp();
        role.becomeMaster();
        return opened;
    }

    public Topics openTopics(Path file, TopicSettings settings, FileOps files, TableQuota quota) throws IOException {
        Topics topics = Topics.open(file, settings, files, clock, quota, state, (topic, offset) -> {});
        state.register(topics.component());
        return topics;
    }

    public Groups openGroups(Path file, boolean autoCreate, FileOps files) throws IOException {
        Groups groups = Groups.open(file, autoCreate, files, clock, TableQuota.UNLIMITED, state);
        state.register(groups.component());
        return groups;
    }

    public Offsets openOffsets(Path file, FileOps files, QueueBounds bounds, long maxOffsets) throws IOException {
        Offsets offsets = Offsets.open(file, files, bounds, clock, maxOffsets, MemoryAccount.unlimited(), state);
        state.register(offsets.replicated());
        role.register(offsets.replicated());
        return offsets;
    }

    public MessageStore store() {
        return store;
    }

    public StateLog state() {
        return state;
    }

    public Role role() {
        return role;
    }

    /** Writes the files of the tables that have changed. */
    public void snapshot() throws IOException {
        state.snapshots().write();
    }

    /** Stops without the final snapshots, so the next start must replay the log. */
    private void crash() {
        if (store != null) {
            crashPoint.armed = true;
            state.snapshots().touch(crashPoint);
            close();
        }
    }

    /** Stops with final snapshots. */
    @Override
    public void close() {
        if (store == null) {
            return;
        }
        try {
            role.becomeSlave();
            state.close();
        } catch (Crash expected) {
            // No snapshot was written.
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } finally {
            store.close();
            store = null;
        }
    }

    private static final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** Aborts a round of snapshots before any file is written. */
    private static final class CrashPoint implements StateComponent {
        private volatile boolean armed;

        @Override
        public WayBack wayBack() {
            return WayBack.ends(name(), "It is lost.");
        }

        @Override
        public String name() {
            return "crash-point";
        }

        @Override
        public void restore(byte[] snapshot) {}

        @Override
        public Snapshot snapshot() {
            if (armed) {
                throw new Crash();
            }
            return () -> new byte[0];
        }

        @Override
        public void apply(ByteBuffer change, long offset) {}
    }
}
