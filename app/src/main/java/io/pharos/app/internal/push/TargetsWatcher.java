package io.pharos.app.internal.push;

import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.push.internal.Target;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows a {@link TargetsFile}. It compares what it reads, and so also notices a new secret file and Kubernetes' replaced
 * links. A change counts once two polls agree, because a half-written file can be valid. Not thread-safe.
 */
public final class TargetsWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(TargetsWatcher.class);

    private final Path file;
    private final Consumer<List<Target>> onChange;
    private Content previous;
    private Content accepted;

    /** It has either targets or an error. */
    private record Content(List<Target> targets, String error) {}

    /** {@code running} are the targets that the file had at the start. */
    public TargetsWatcher(Path file, List<Target> running, Consumer<List<Target>> onChange) {
        this.file = file;
        this.onChange = onChange;
        previous = new Content(running, "");
        accepted = previous;
    }

    /** Reads the file. Returns false while it has an error, and the earlier targets stay in use. */
    public boolean poll() {
        Content content = read();
        if (content.equals(previous) && !content.equals(accepted)) {
            accepted = content;
            if (content.error.isEmpty()) {
                LOG.info("file reloaded file=[{}] targets=[{}]", file, content.targets.size());
                onChange.accept(content.targets);
            } else {
                LOG.error("file not reloaded, the earlier targets stay in use reason=[{}]", content.error);
            }
        }
        previous = content;
        return accepted.error.isEmpty();
    }

    private Content read() {
        try {
            return new Content(TargetsFile.read(file), "");
        } catch (AdminException invalid) {
            return new Content(List.of(), String.valueOf(invalid.getMessage()));
        }
    }
}
