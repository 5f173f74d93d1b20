package io.pharos.broker;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import org.apache.lucene.tests.mockfile.FilterFileStore;
import org.apache.lucene.tests.mockfile.FilterFileSystemProvider;

/** The real file system, on a disk that reports no free space. */
public final class FullDisk extends FilterFileSystemProvider {
    public FullDisk() {
        super("full://", FileSystems.getDefault());
    }

    @Override
    public FileStore getFileStore(Path path) throws IOException {
        return new FilterFileStore(super.getFileStore(path), getScheme()) {
            @Override
            public long getUsableSpace() {
                return 0;
            }

            @Override
            public long getUnallocatedSpace() {
                return 0;
            }
        };
    }
}
