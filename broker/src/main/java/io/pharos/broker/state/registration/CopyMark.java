package io.pharos.broker.state.registration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file by which a store remembers that a name server has refused it as a copy.
 *
 * @param owner the broker's name and address; a disk that was only mounted at the wrong broker is no copy at its own
 */
record CopyMark(Path file, String owner) {
    private static final Logger LOG = LoggerFactory.getLogger(CopyMark.class);

    boolean isSet() {
        try {
            return Files.readString(file).strip().equals(owner);
        } catch (IOException absent) {
            return false;
        }
    }

    void set() {
        try {
            Files.writeString(
                    file,
                    owner + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.SYNC);
        } catch (IOException failure) {
            LOG.warn("refusal of this store not recorded file=[{}] reason=[{}]", file, failure.toString());
        }
    }
}
