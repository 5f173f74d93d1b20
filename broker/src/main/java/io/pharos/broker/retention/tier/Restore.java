package io.pharos.broker.retention.tier;

import io.pharos.base.FileOps;
import io.pharos.protocol.frame.Quoted;
import io.pharos.store.object.ObjectInfo;
import io.pharos.store.object.ObjectStore;
import io.pharos.store.tier.ObjectCatalog;
import io.pharos.store.tier.Pack;
import io.pharos.store.tier.PackName;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Rebuilds a store directory from the newest backup in a tier. The messages stay in the tier, so the time that it takes does not
 * depend on them. The broker's first start completes it ({@link PendingRestore}).
 */
public final class Restore {
    /** The object {@code owner} as it was before the restore. */
    private static final String FORMER_OWNER = "former.owner";

    private static final String STAGED = PendingRestore.DIRECTORY + ".partial";

    private Restore() {}

    /**
     * What was restored.
     *
     * @param upToMillis the messages and the state are those of this time
     */
    public record Result(
            String cluster,
            String brokerName,
            long upToMillis,
            long logOffset,
            long packs,
            long storedBytes,
            BackupSettings settings,
            List<String> warnings) {}

    /**
     * Restores into a directory that is missing or empty. After a failure, it is still empty.
     *
     * @param takeOver whether the restored broker becomes the tier's owner, so that the old one stops writing to it. Otherwise
     *     the restored broker only reads from it
     * @throws IOException with the cause and the remedy
     */
    public static Result run(ObjectStore objects, Path storeRoot, boolean takeOver) throws IOException {
        requireEmpty(storeRoot);
        List<ObjectInfo> backups = objects.list(BackupArchive.PREFIX).stream()
                .sorted(Comparator.comparing(ObjectInfo::key, BackupArchive.ORDER))
                .toList();
        if (backups.isEmpty()) {
            throw new IOException(
                    objects.url() + " has no backup; check the URL. A broker uploads one only with tieredBackup=true");
        }
        Path staged = storeRoot.resolve(STAGED);
        try {
            Directories.delete(staged);
            Files.createDirectories(staged);
            List<String> warnings = new ArrayList<>();
            String key = extractNewest(objects, backups, staged, warnings);
            Result result = adopt(objects, key, staged, takeOver, warnings);
            FileOps.system().syncFolder(staged);
            Files.move(staged, storeRoot.resolve(PendingRestore.DIRECTORY), StandardCopyOption.ATOMIC_MOVE);
            FileOps.system().syncFolder(storeRoot);
            return result;
        } finally {
            Directories.delete(staged);
        }
    }

    /** What {@link #run} would restore. It changes neither the tier nor the directory. */
    public static Result preview(ObjectStore objects, Path storeRoot) throws IOException {
        requireEmpty(storeRoot);
        Path scratch = Files.createTempDirectory("pharos-restore");
        try {
            return run(objects, scratch, false);
        } finally {
            Directories.delete(scratch);
        }
    }

    /**
     * Turns a restore into a drill, and gives the tier back to its former owner.
     *
     * @return false unless the directory has a restore that owns the tier, and on which no broker has started
     */
    public static boolean handBack(ObjectStore objects, Path storeRoot) throws IOException {
        Path pending = storeRoot.resolve(PendingRestore.DIRECTORY);
        if (!Files.exists(pending.resolve(FORMER_OWNER))) {
            return false;
        }
        TierState state = new TierState();
        state.restore(Files.readAllBytes(pending.resolve(TierState.NAME)));
        boolean owns = new Owner(Objects.requireNonNull(state.catalog().identity()), "").equals(Owner.read(objects));
        if (owns) {
            objects.put(Owner.KEY, Files.readAllBytes(pending.resolve(FORMER_OWNER)));
        }
        return owns;
    }

    /** The name of the broker group that uploads to a prefix; empty if no broker has claimed it. */
    public static Optional<String> ownerName(ObjectStore objects) throws IOException {
        return Optional.ofNullable(Owner.read(objects))
                .map(owner -> owner.broker().substring(owner.broker().indexOf('/') + 1))
                .filter(name -> !name.isEmpty());
    }

    private static void requireEmpty(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            try (Stream<Path> files = Files.list(directory)) {
                // The root of a new file system has the first, and an interrupted restore leaves the second.
                if (files.allMatch(file -> file.endsWith("lost+found") || file.endsWith(STAGED))) {
                    return;
                }
            }
        }
        if (Files.exists(directory)) {
            throw new IOException(
                    directory + " is not an empty directory, and nothing was restored; name a new or empty one");
        }
    }

    private static String extractNewest(
            ObjectStore objects, List<ObjectInfo> backups, Path staged, List<String> warnings) throws IOException {
        Path archive = staged.resolve("..zip");
        for (int i = backups.size() - 1; i >= 0; i--) {
            ObjectInfo backup = backups.get(i);
            // A second download distinguishes a corrupt object from a corrupt response.
            for (int attempt = 0; attempt < 2; attempt++) {
                if (download(objects, backup, archive)) {
                    BackupArchive.extract(archive, staged);
                    Files.delete(archive);
                    return backup.key();
                }
            }
            warnings.add("the backup " + Quoted.bounded(backup.key()) + " is corrupt, so an older one was restored");
        }
        throw new IOException(
                "every backup in " + objects.url() + " is corrupt; restore the objects from a copy of the bucket");
    }

    private static boolean download(ObjectStore objects, ObjectInfo backup, Path archive) throws IOException {
        try (OutputStream out = Files.newOutputStream(archive)) {
            return BackupArchive.download(objects, backup.key(), backup.size(), out);
        }
    }

    /** Gives the catalog a new identity, so that no two stores write the same keys. */
    private static Result adopt(ObjectStore objects, String key, Path staged, boolean takeOver, List<String> warnings)
            throws IOException {
        BackupManifest manifest = BackupManifest.readFrom(staged);
        TierState state = new TierState();
        state.restore(Files.readAllBytes(staged.resolve(TierState.NAME)));
        ObjectCatalog catalog = state.catalog();
        Set<String> stored =
                objects.list(PackName.PREFIX).stream().map(ObjectInfo::key).collect(Collectors.toSet());
        List<String> missing = catalog.packs().stream()
                .map(Pack::key)
                .filter(pack -> !stored.contains(pack))
                .toList();
        if (!missing.isEmpty()) {
            warnings.add(missing.size() + " packs are missing, and reads of their messages will fail; the first is "
                    + missing.get(0));
        }
        Owner owner = Owner.read(objects);
        int generation = Math.max(
                Objects.requireNonNull(catalog.identity()).generation(),
                owner == null ? 0 : owner.identity().generation());
        ObjectCatalog.Identity identity =
                new ObjectCatalog.Identity(UUID.randomUUID().toString(), generation + 1);
        catalog.continueAs(identity, new ObjectCatalog.Backup(key, manifest.offset(), manifest.millis()));
        FileOps.system().writeAndSync(staged.resolve(TierState.NAME), TierState.encode(catalog));
        if (takeOver) {
            if (owner != null) {
                FileOps.system().writeAndSync(staged.resolve(FORMER_OWNER), owner.encode());
            }
            new Owner(identity, "").write(objects);
        }
        return new Result(
                manifest.cluster(),
                manifest.brokerName(),
                manifest.millis(),
                manifest.offset(),
                catalog.packs().size(),
                catalog.storedBytes(),
                BackupSettings.readFrom(staged),
                List.copyOf(warnings));
    }
}
