package io.pharos.store.tier;

import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.index.RecordKeys;
import java.util.Arrays;
import java.util.function.IntConsumer;

/** The hashes under which records are found, without most repeats: many records share a tag. Not thread-safe. */
final class KeyHashes {
    private final RecordKeys keys = new RecordKeys();

    /** Hashes that were passed on, by their low bits. No hash is negative. */
    private final int[] recent = new int[1024];

    KeyHashes() {
        forget();
    }

    /** Every hash is passed on again. */
    void forget() {
        Arrays.fill(recent, -1);
    }

    void forEachNew(MessageRecord record, IntConsumer action) {
        keys.read(record);
        for (int i = 0; i < keys.count(); i++) {
            int hash = keys.hash(i);
            if (recent[hash % recent.length] != hash) {
                recent[hash % recent.length] = hash;
                action.accept(hash);
            }
        }
    }
}
