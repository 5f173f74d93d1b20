package io.pharos.broker.admin.catalog;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.state.access.UserFields;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An entry as another master sends it.
 *
 * @param current the subject as that master has it now; null if it lacks it. Secrets travel only here, so no catalog stores one
 */
record OfferedEntry(Entry entry, @Nullable Map<String, String> current) {
    /** Whether two masters have the subject alike. A secret is encrypted anew for each offer. */
    boolean agreesWith(OfferedEntry other) {
        if (current == null || other.current == null) {
            return current == null && other.current == null;
        }
        return ChangeRecorder.differences(current, other.current).stream().allMatch(UserFields.SEALED::equals);
    }

    void write(Encoder out) {
        out.bytes(entry.encode()).bool(current != null);
        if (current != null) {
            out.list(current.entrySet(), field -> out.text(field.getKey()).text(field.getValue()));
        }
    }

    static OfferedEntry read(Decoder in) {
        Entry entry = Entry.decode(in.bytes());
        return new OfferedEntry(
                entry,
                in.bool()
                        ? in.list(() -> Map.entry(in.text(), in.text())).stream()
                                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue))
                        : null);
    }
}
