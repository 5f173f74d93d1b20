package io.pharos.console.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The console's users, one {@code name:role:hash} per line. Changes to the file apply to the next request. While the
 * file is unusable, nobody has access: otherwise a typo would keep a removed user logged in. Thread-safe.
 */
public final class UsersFile {
    private static final Logger LOG = LoggerFactory.getLogger(UsersFile.class);

    /** Includes what is common in the names that a proxy sends: e-mail addresses, and the dot in transcribed names. */
    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{M}\\p{N}_.@+'·-]{1,64}");

    private static final int MIN_PASSWORD = 8;
    private static final int MAX_BYTES = 1 << 20;

    private final Path file;
    private String lastProblem = "";

    record Account(String name, UserRole role, PasswordHash password) {}

    private UsersFile(Path file) {
        this.file = file;
    }

    /** Throws, naming the line and the remedy, if the file is unusable or has no user. */
    public static UsersFile open(Path file) throws IOException {
        if (parse(file, lines(file)).isEmpty()) {
            throw problem(file, "it has no user");
        }
        return new UsersFile(file);
    }

    /** Like {@link #open}, but a missing file only denies everybody until it is created. */
    public static UsersFile openOrExpect(Path file) throws IOException {
        return Files.notExists(file) ? new UsersFile(file) : open(file);
    }

    /**
     * Adds or replaces a user. Creates the file if it is missing.
     *
     * @throws IllegalArgumentException if the name or the password is not allowed
     */
    public static void put(Path file, String name, UserRole role, String password) throws IOException {
        checkName(name);
        if (password.length() < MIN_PASSWORD) {
            throw new IllegalArgumentException("the password must have at least " + MIN_PASSWORD + " characters");
        }
        List<String> lines = new ArrayList<>(Files.exists(file) ? lines(file) : List.of());
        parse(file, lines);
        lines.removeIf(line -> line.split(":", 2)[0].strip().equals(name));
        lines.add(name + ":" + role + ":" + PasswordHash.of(password).format());
        Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
        // Only its owner can read a temporary file.
        Path directory = Files.createDirectories(target.getParent());
        Path temporary = Files.createTempFile(directory, "users", ".tmp");
        try {
            Files.write(temporary, lines);
            copyAccess(target, temporary);
            Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /** A console that runs as another user than the caller must still be able to read the file. */
    private static void copyAccess(Path from, Path to) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(to, PosixFileAttributeView.class);
        if (view != null && Files.exists(from)) {
            PosixFileAttributes before = Files.readAttributes(from, PosixFileAttributes.class);
            // Only a member can give a file to a group, so that is not tried for a group without access.
            if (before.permissions().contains(PosixFilePermission.GROUP_READ)) {
                view.setGroup(before.group());
            }
            view.setPermissions(before.permissions());
            view.setOwner(before.owner());
        }
    }

    synchronized Optional<Account> find(String name) {
        try {
            Map<String, Account> accounts = parse(file, lines(file));
            lastProblem = "";
            return Optional.ofNullable(accounts.get(name));
        } catch (IOException unusable) {
            String problem = String.valueOf(unusable.getMessage());
            if (!problem.equals(lastProblem)) {
                lastProblem = problem;
                LOG.error("console rejects all users reason=[{}]", problem);
            }
            return Optional.empty();
        }
    }

    private static List<String> lines(Path file) throws IOException {
        try {
            if (!Files.readAttributes(file, BasicFileAttributes.class).isRegularFile()
                    || Files.size(file) > MAX_BYTES) {
                throw problem(file, "it is not a file of at most 1 MiB");
            }
            return new String(Files.readAllBytes(file), UTF_8)
                    .replace("\uFEFF", "")
                    .lines()
                    .toList();
        } catch (NoSuchFileException missing) {
            throw problem(file, "it does not exist");
        } catch (AccessDeniedException denied) {
            throw new IOException("users file " + file + ": permission denied; make it readable for this user", denied);
        }
    }

    private static Map<String, Account> parse(Path file, List<String> lines) throws IOException {
        Map<String, Account> accounts = new HashMap<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            try {
                Account account = account(line.split("\\s*:\\s*", -1));
                if (accounts.put(account.name(), account) != null) {
                    throw new IllegalArgumentException("user " + account.name() + " is listed twice");
                }
            } catch (IllegalArgumentException malformed) {
                throw problem(file, "line " + (i + 1) + ": " + malformed.getMessage());
            }
        }
        return accounts;
    }

    private static Account account(String[] fields) {
        if (fields.length != 3) {
            throw new IllegalArgumentException("expected name:role:hash in UTF-8");
        }
        checkName(fields[0]);
        UserRole role = switch (fields[1].toLowerCase(Locale.ROOT)) {
            case "viewer" -> UserRole.VIEWER;
            case "operator" -> UserRole.OPERATOR;
            default -> throw new IllegalArgumentException("the role must be viewer or operator");
        };
        return new Account(fields[0], role, PasswordHash.parse(fields[2]));
    }

    private static void checkName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("the name must be 1 to 64 letters, digits or characters of _.@-+'·");
        }
    }

    private static IOException problem(Path file, String cause) {
        return new IOException("users file " + file + ": " + cause + "; 'pharos console add-user' writes this file");
    }
}
