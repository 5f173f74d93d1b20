package io.pharos.simulation.internal.network;

import io.pharos.simulation.internal.runtime.Simulator;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.AbstractSelectableChannel;
import java.nio.channels.spi.AbstractSelectionKey;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Parks its thread, in virtual time, until one of its channels is ready. */
final class SimulatedSelector extends AbstractSelector {
    private static final long FOREVER = Long.MAX_VALUE / 2;

    private final Set<Key> keys = new LinkedHashSet<>();
    private final Set<SelectionKey> selected = new LinkedHashSet<>();
    private @Nullable Thread selecting;
    private boolean wokenUp;

    private final class Key extends AbstractSelectionKey {
        private final AbstractSelectableChannel channel;
        private int interest;
        private int ready;

        Key(AbstractSelectableChannel channel, int interest) {
            this.channel = channel;
            this.interest = interest;
        }

        @Override
        public SelectableChannel channel() {
            return channel;
        }

        @Override
        public Selector selector() {
            return SimulatedSelector.this;
        }

        @Override
        public int interestOps() {
            requireValid();
            return interest;
        }

        @Override
        public SelectionKey interestOps(int operations) {
            requireValid();
            interest = operations;
            return this;
        }

        @Override
        public int readyOps() {
            requireValid();
            return ready;
        }

        private void requireValid() {
            if (!isValid()) {
                throw new CancelledKeyException();
            }
        }
    }

    SimulatedSelector(SelectorProvider provider) {
        super(provider);
    }

    @Override
    protected SelectionKey register(AbstractSelectableChannel channel, int operations, Object attachment) {
        Key key = new Key(channel, operations);
        key.attach(attachment);
        keys.add(key);
        ((Selectable) channel).notifyOnChange(this);
        return key;
    }

    @Override
    public Set<SelectionKey> keys() {
        return Collections.unmodifiableSet(keys);
    }

    @Override
    public Set<SelectionKey> selectedKeys() {
        return selected;
    }

    @Override
    public int selectNow() {
        return await(0);
    }

    @Override
    public int select(long timeoutMillis) {
        return await(timeoutMillis == 0 ? FOREVER : Math.min(FOREVER, TimeUnit.MILLISECONDS.toNanos(timeoutMillis)));
    }

    @Override
    public int select() {
        return await(FOREVER);
    }

    private int await(long timeoutNanos) {
        long deadline = Simulator.get().nanos() + timeoutNanos;
        while (true) {
            int count = collect();
            long left = deadline - Simulator.get().nanos();
            if (count > 0 || wokenUp || left <= 0 || Thread.currentThread().isInterrupted()) {
                wokenUp = false;
                return count;
            }
            selecting = Thread.currentThread();
            if (timeoutNanos == FOREVER) {
                LockSupport.park();
            } else {
                LockSupport.parkNanos(left);
            }
            selecting = null;
        }
    }

    private int collect() {
        if (!cancelledKeys().isEmpty()) {
            List.copyOf(cancelledKeys()).forEach(key -> remove((Key) key));
            cancelledKeys().clear();
        }
        int count = 0;
        for (Key key : keys) {
            key.ready = key.interest & ((Selectable) key.channel).readyOperations();
            if (key.ready != 0) {
                selected.add(key);
                count++;
            }
        }
        return count;
    }

    private void remove(Key key) {
        keys.remove(key);
        selected.remove(key);
        deregister(key);
    }

    void channelChanged() {
        LockSupport.unpark(selecting);
    }

    @Override
    public Selector wakeup() {
        wokenUp = true;
        channelChanged();
        return this;
    }

    @Override
    protected void implCloseSelector() {
        List.copyOf(keys).forEach(this::remove);
        wakeup();
    }
}
