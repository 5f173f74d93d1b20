package io.pharos.broker.state.registration;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.pharos.base.FileOps;
import io.pharos.protocol.internal.roster.StoreId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The random id of a store directory, by which the name servers tell it from another one under the same broker name. */
final class StoreIdFile {
    private static final Logger LOG = LoggerFactory.getLogger(StoreIdFile.class);

    private static final String NAME = "store-id";

    private StoreIdFile() {}

    static boolean exists(Path directory) {
        return Files.exists(directory.resolve(NAME));
    }

    /** Reads or creates the id. Null if the disk fails, because a broker with a full disk must still start and serve reads. */
    static @Nullable String load(Path directory, FileOps files) {
        Path file = directory.resolve(NAME);
        try {
            if (Files.exists(file)) {
                String id = new String(files.read(file), US_ASCII).strip();
                if (!StoreId.isValid(id)) {
                    throw new IOException("it is corrupt; delete it to get a new id");
                }
                return id;
            }
            String id = HexFormat.of().toHexDigits(new SecureRandom().nextLong());
            Path partial = directory.resolve("store-id.tmp");
            files.writeAndSync(partial, (id + "\n").getBytes(US_ASCII));
            files.rename(partial, file);
            files.syncFolder(directory);
            return id;
        } catch (IOException failure) {
            LOG.warn("store id unavailable, registering without it file=[{}] cause=[{}]", file, failure.toString());
            return null;
        }
    }
}
