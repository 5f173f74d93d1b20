package io.pharos.broker.consume.lite;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The state of one parent at a log offset. Later changes do not affect it.
 *
 * @param files null if the parent has had no message
 * @param firstEntry the first index entry whose message may remain
 * @param endEntry the number after the last index entry
 */
record ParentSnapshot(
        String topic, @Nullable IndexFiles files, long firstEntry, long endEntry, NameTable names, List<Group> groups) {
    /** {@code subscriptions} has the names of each client. */
    record Group(String name, GroupCursors cursors, Map<String, List<String>> subscriptions) {}

    /** Writes the parent's buffered index entries to its files. */
    static ParentSnapshot capture(Parent parent) throws IOException {
        List<Group> groups = new ArrayList<>();
        parent.groups.forEach((name, group) -> {
            Map<String, List<String>> subscriptions = new HashMap<>();
            group.subscribers
                    .clients()
                    .forEach(client -> subscriptions.put(client, List.copyOf(group.subscribers.namesOf(client))));
            groups.add(new Group(name, group.frozen(), subscriptions));
        });
        LiteIndex index = parent.index;
        if (index == null) {
            return new ParentSnapshot(parent.topic, null, 0, 0, new NameTable(), groups);
        }
        index.flush();
        return new ParentSnapshot(
                parent.topic, index.files(), index.first(), index.end(), parent.names.frozen(), groups);
    }

    /** The index files that it needs, oldest first. */
    List<Path> segments() {
        return files == null ? List.of() : segments(files, firstEntry, endEntry);
    }

    static List<Path> segments(IndexFiles files, long first, long end) {
        return first == end
                ? List.of()
                : LongStream.rangeClosed(first / IndexFiles.SEGMENT_ENTRIES, (end - 1) / IndexFiles.SEGMENT_ENTRIES)
                        .mapToObj(files::path)
                        .toList();
    }

    /** The groups with their subscriptions, then each name with the progress of the groups that have read it. */
    void write(Encoder out) {
        out.text(topic).number(files == null ? -1 : files.id());
        out.number(firstEntry).number(endEntry).number(groups.size());
        for (Group group : groups) {
            out.text(group.name).number(group.subscriptions.size());
            for (Map.Entry<String, List<String>> client : group.subscriptions.entrySet()) {
                LiteChange.writeNames(out.text(client.getKey()), client.getValue());
            }
        }
        out.number(names.size());
        for (int id = 0; id < names.idLimit(); id++) {
            if (names.has(id)) {
                writeName(out, id);
            }
        }
    }

    private void writeName(Encoder out, int id) {
        out.text(names.name(id))
                .number(names.generation(id))
                .number(names.tail(id))
                .number(names.end(id))
                .number(names.lastMillis(id));
        for (int i = 0; i < groups.size(); i++) {
            GroupCursors group = groups.get(i).cursors;
            if (group.hasCursor(id)) {
                LiteLease lease = group.lease(id);
                out.number(i).number(group.cursor(id)).number(lease == null ? 0 : 1);
                if (lease != null) {
                    lease.write(out);
                }
            }
        }
        out.number(-1);
    }

    /** Reads what {@link #write} wrote. The directory must have its index files. */
    static Parent read(Decoder in, Path directory) throws IOException {
        Parent parent = new Parent(in.text());
        long filesId = in.number();
        long first = in.number();
        long end = in.number();
        if (filesId >= 0) {
            IndexFiles files = new IndexFiles(directory, filesId);
            checkFiles(segments(files, first, end), end);
            parent.index = new LiteIndex(files, first, end);
        }
        List<GroupCursors> groups = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            GroupCursors group = parent.open(in.text());
            groups.add(group);
            for (int clients = in.count(); clients > 0; clients--) {
                String client = in.text();
                LiteChange.readNames(in).forEach(name -> group.subscribers.add(client, name));
            }
        }
        int count = in.count();
        parent.names.reserve(count);
        for (int left = count; left > 0; left--) {
            int id = parent.names.add(in.bytes(), (int) in.number());
            parent.names.update(id, in.number(), in.number(), in.number());
            for (long group = in.number(); group >= 0; group = in.number()) {
                groups.get((int) group).set(id, in.number(), in.number() == 0 ? null : LiteLease.read(in));
            }
        }
        return parent;
    }

    private static void checkFiles(List<Path> segments, long end) throws IOException {
        for (int i = 0; i < segments.size(); i++) {
            Path file = segments.get(i);
            long entries =
                    i + 1 < segments.size() ? IndexFiles.SEGMENT_ENTRIES : (end - 1) % IndexFiles.SEGMENT_ENTRIES + 1;
            if (!Files.exists(file) || Files.size(file) < entries * IndexEntry.BYTES) {
                throw new IOException(
                        "the lite topic index " + file + " is missing or truncated; restore it, start with an empty"
                                + " store as a slave, or delete config/state/lite* to start without lite topics");
            }
        }
    }
}
