package io.pharos.broker.core.statelog;

import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.storage.store.StoreSetup;
import io.pharos.protocol.message.Message;
import io.pharos.store.Appended;
import io.pharos.store.MessageStore;
import io.pharos.store.ReadLimits;
import io.pharos.store.StoreSettings;
import io.pharos.testkit.ManualClock;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** State records in hexadecimal. As a {@link StateWriter}, it collects them and confirms none. */
public final class StateRecords implements StateWriter {
    public final List<String> committed = new ArrayList<>();

    public static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    /** Removes the spaces that separate the fields of an expected record. */
    public static String fields(String hex) {
        return hex.replace(" ", "");
    }

    /** Appends records to the store of a stopped broker. Each is a component's name, a space, and its bytes. */
    public static void append(BrokerConfig config, String... records) throws Exception {
        StoreSettings settings = StoreSetup.of(config);
        try (MessageStore store =
                MessageStore.open(settings, ReadLimits.DEFAULT, 0, new ManualClock(), (topic, queueId, next) -> {})) {
            for (String record : records) {
                String[] parts = record.split(" ", 2);
                store.appendState(StateRecord.of(
                                parts[0], HexFormat.of().parseHex(fields(parts[1])), settings.storeHost()))
                        .get();
            }
        }
    }

    @Override
    public CompletableFuture<Appended> commit(StateComponent component, byte[] change) {
        committed.add(hex(change));
        return new CompletableFuture<>();
    }

    @Override
    public CompletableFuture<Appended> append(Message message, boolean wait) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> applied() {
        throw new UnsupportedOperationException();
    }
}
