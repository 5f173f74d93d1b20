package io.pharos.broker.state.access;

import io.pharos.broker.config.AccessKeys;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.ServerKeys;
import io.pharos.server.config.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The ACL 1.0 files of a broker as they are now. {@link #current} is for any thread, {@link #reload} for one. */
final class PlainAclFiles {
    private static final Logger LOG = LoggerFactory.getLogger(PlainAclFiles.class);

    private final Path main;
    private final Path directory;
    private final boolean bypassing;
    private List<String> loaded = List.of();
    private List<String> seen = List.of();
    private String problem = "";
    private volatile PlainAcl current = new PlainAcl(List.of(), null, Map.of(), List.of());

    private PlainAclFiles(Settings config) {
        Path conf = configDirectory(config);
        boolean named = !config.get(AccessKeys.PLAIN_ACL_FILE).isEmpty();
        main = named ? config.place(AccessKeys.PLAIN_ACL_FILE) : conf.resolve("plain_acl.yml");
        directory = conf.resolve("acl");
        bypassing = config.get(AccessKeys.ADDRESS_BYPASS);
    }

    private static Path configDirectory(Settings config) {
        if (!config.get(ServerKeys.ROCKETMQ_HOME).isEmpty()) {
            return config.place(ServerKeys.ROCKETMQ_HOME).resolve("conf");
        }
        for (ConfigKey<String> file : List.of(AccessKeys.PLAIN_ACL_FILE, BrokerKeys.BROKER_CONFIG_PATH)) {
            if (!config.get(file).isEmpty()) {
                return Objects.requireNonNull(config.place(file).getParent());
            }
        }
        return Path.of("conf").toAbsolutePath();
    }

    /** Reads the files for the first time. The exception has the file, the line and the cause. */
    static PlainAclFiles open(Settings config) throws IOException {
        PlainAclFiles files = new PlainAclFiles(config);
        files.load(files.list());
        return files;
    }

    /** The accounts that {@code migrateAuthFromV1Enabled} imports. The files may be gone once it has done so. */
    static List<UserDetails> toMigrate(Settings config) throws IOException {
        PlainAcl acl = PlainAcl.read(new PlainAclFiles(config).list());
        acl.warnings().forEach(warning -> LOG.warn("configuration remark=[{}]", warning));
        return acl.users();
    }

    PlainAcl current() {
        return current;
    }

    /**
     * Returns whether changed files were loaded. A change must last until the next call, so that a file that is being
     * written, and lacks its last restrictions, is not used. Files that are invalid change nothing.
     */
    boolean reload() {
        try {
            List<Path> files = list();
            List<String> before = seen;
            seen = versions(files);
            if (seen.equals(loaded) || !seen.equals(before)) {
                return false;
            }
            loaded = seen;
            load(files);
            problem = "";
            return true;
        } catch (IOException unusable) {
            if (!problem.equals(unusable.getMessage())) {
                problem = String.valueOf(unusable.getMessage());
                LOG.error("ACL files not reloaded, the previous accounts stay in use reason=[{}]", problem);
            }
            return false;
        }
    }

    private void load(List<Path> files) throws IOException {
        if (files.isEmpty()) {
            throw new IOException("aclEnable=true needs the file " + main + " or files in " + directory
                    + "; create one, or name it in aclFile");
        }
        loaded = versions(files);
        PlainAcl acl = PlainAcl.read(files);
        acl.warnings().forEach(warning -> LOG.warn("configuration remark=[{}]", warning));
        if (acl.hasAddressLists() && !bypassing) {
            LOG.warn("the address lists of the ACL files admit nobody unless aclAddressBypass is true file=[{}]", main);
        }
        current = acl;
        LOG.info(
                "ACL files loaded files=[{}] accounts=[{}]",
                files.size(),
                acl.users().size());
    }

    /** In the order in which Apache RocketMQ reads them. */
    private List<Path> list() throws IOException {
        List<Path> files = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            // Kubernetes keeps a mounted file's versions in directories whose names start with two dots.
            try (Stream<Path> all = Files.walk(directory, FileVisitOption.FOLLOW_LINKS)) {
                all.filter(file -> file.toString().matches(".*\\.ya?ml") && Files.isRegularFile(file))
                        .filter(file -> !directory.relativize(file).toString().startsWith(".."))
                        .sorted()
                        .forEach(files::add);
            } catch (UncheckedIOException failure) {
                throw failure.getCause();
            }
        }
        if (Files.exists(main) && !files.contains(main)) {
            files.add(main);
        }
        return files;
    }

    private static List<String> versions(List<Path> files) throws IOException {
        List<String> versions = new ArrayList<>();
        for (Path file : files) {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            versions.add(
                    file + " " + attributes.fileKey() + " " + attributes.size() + " " + attributes.lastModifiedTime());
        }
        return versions;
    }
}
