package io.pharos.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.store.object.ObjectStore;
import io.pharos.store.object.ObjectStores;
import io.pharos.store.object.S3Settings;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** A directory behaves as a bucket does. */
class DirectoryContractTest extends ObjectStoreContract {
    @Override
    ObjectStore open() throws IOException {
        return ObjectStores.open("file://" + directory.resolve("the tier"), S3Settings.DEFAULTS);
    }

    @Test
    void aMissingDirectoryIsAnOutage() throws IOException {
        Files.delete(directory.resolve("the tier"));

        assertEveryCallFails(store, "does not exist; check the URL, and that its disk is mounted");
        assertThat(directory).isEmptyDirectory();
    }
}
