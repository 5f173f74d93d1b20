package io.pharos.app.push;

import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.push.Target;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows a {@link TargetsFile}. It compares what it reads, and so also notices a new secret file and Kubernetes' replaced
 * links. A change counts once two polls agree, because a half-written file can be valid. Not thread-safe.
 */
public final class TargetsWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(TargetsWatcher.class);

    private final Supplier<List<Target>> reader;
    private List<Target> targets;
    private Content previous;
    private Content accepted;

    /** It has either targets or an error. */
    private record Content(List<Target> targets, String error) {}

    /** {@code first} is what the reader has returned at the start. */
    public TargetsWatcher(Supplier<List<Target>> reader, List<Target> first) {
        this.reader = reader;
        targets = first;
        previous = new Content(first, "");
        accepted = previous;
    }

    /** Reads the file, and returns whether there are new {@link #targets}. */
    public boolean poll() {
        Content content = read();
        boolean isChange = content.equals(previous) && !content.equals(accepted);
        previous = content;
        if (!isChange) {
            return false;
        }
        accepted = content;
        if (isValid()) {
            LOG.info("file reloaded targets=[{}]", content.targets.size());
            targets = content.targets;
        } else {
            LOG.error("file not reloaded, the earlier targets stay in use reason=[{}]", content.error);
        }
        return isValid();
    }

    /** Those of the last valid file. */
    public List<Target> targets() {
        return targets;
    }

    public boolean isValid() {
        return accepted.error.isEmpty();
    }

    private Content read() {
        try {
            return new Content(reader.get(), "");
        } catch (AdminException invalid) {
            return new Content(List.of(), String.valueOf(invalid.getMessage()));
        }
    }
}
