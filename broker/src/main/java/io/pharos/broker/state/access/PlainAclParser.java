package io.pharos.broker.state.access;

import io.pharos.base.internal.NearestName;
import io.pharos.protocol.internal.access.AclResource;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.remoting.access.AddressList;
import io.pharos.server.text.TextFiles;
import io.pharos.server.text.YamlText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** Reads ACL 1.0 files. Every value is read as text, because secrets are often unquoted numbers. Not thread-safe. */
final class PlainAclParser {
    private static final int MAX_BYTES = 8 << 20;
    private static final int MIN_KEY_CHARS = 7;
    private static final int MAX_KEY_CHARS = 128;
    private static final Set<String> FILE_KEYS = Set.of("globalWhiteRemoteAddresses", "accounts", "dataVersion");
    private static final Set<String> ACCOUNT_KEYS = Set.of(
            "accessKey",
            "secretKey",
            "whiteRemoteAddress",
            "admin",
            "defaultTopicPerm",
            "defaultGroupPerm",
            "topicPerms",
            "groupPerms");

    private static final Set<String> LISTS = Set.of("accounts", "topicPerms", "groupPerms");
    private static final String MERGE = "<<";

    private final Map<String, UserDetails> users = new LinkedHashMap<>();
    private final List<String> everybody = new ArrayList<>();
    private final Map<String, AddressList> addresses = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();
    private Path file = Path.of("");

    void add(Path next) throws IOException {
        file = next;
        Optional<Node> root;
        try {
            if (Files.size(file) > MAX_BYTES) {
                throw new IOException("it has more than " + MAX_BYTES + " bytes");
            }
            LoadSettings settings =
                    LoadSettings.builder().setCodePointLimit(MAX_BYTES).build();
            root = new Compose(settings).composeString(YamlText.clean(TextFiles.read(file)));
        } catch (IOException failure) {
            throw new IOException("ACL file " + file + " cannot be read: " + failure, failure);
        } catch (IllegalArgumentException control) {
            throw new IOException("ACL file " + file + ", " + control.getMessage(), control);
        } catch (MarkedYamlEngineException syntax) {
            // The library's message quotes the file, which has secrets.
            throw new IOException(at(syntax.getProblemMark()) + describe(String.valueOf(syntax.getProblem())));
        } catch (YamlEngineException unusable) {
            throw new IOException(
                    at(Optional.empty()) + "it is not YAML; remove unusual characters and repeated aliases");
        }
        if (root.isPresent()) {
            Map<String, Node> members = members(root.get(), FILE_KEYS);
            for (Node pattern : list(members.get("globalWhiteRemoteAddresses"))) {
                everybody.addAll(parse(pattern, AddressPattern::networks));
            }
            for (Node account : list(members.get("accounts"))) {
                addAccount(account);
            }
        }
    }

    private static String describe(String problem) {
        if (problem.contains("TAB")) {
            return "YAML does not allow tabs for indentation; use spaces";
        }
        return problem.contains("alias") || problem.contains("cannot start any token")
                ? "a value that starts with * & ! % or @ needs quotes"
                : "YAML syntax error; check the indentation, colons and quotes here and in the line before";
    }

    PlainAcl result() {
        return new PlainAcl(
                List.copyOf(users.values()),
                everybody.isEmpty() ? null : AddressList.parse(String.join(",", everybody)),
                Map.copyOf(addresses),
                List.copyOf(warnings));
    }

    private void addAccount(Node node) throws IOException {
        Map<String, Node> members = members(node, ACCOUNT_KEYS);
        String name = text(members.get("accessKey"));
        String secret = text(members.get("secretKey"));
        for (String key : List.of("accessKey", "secretKey")) {
            String value = text(members.get(key));
            if (value.strip().length() < MIN_KEY_CHARS
                    || value.length() > MAX_KEY_CHARS
                    || value.chars().anyMatch(Character::isISOControl)) {
                throw invalid(
                        members.getOrDefault(key, node),
                        "an account needs the key " + key + " with " + MIN_KEY_CHARS + " to " + MAX_KEY_CHARS
                                + " characters");
            }
        }
        PlainRights rights = new PlainRights();
        addRights(rights, AclResource.Type.GROUP, members.get("defaultGroupPerm"), members.get("groupPerms"));
        addRights(rights, AclResource.Type.TOPIC, members.get("defaultTopicPerm"), members.get("topicPerms"));
        List<String> networks = parse(members.get("whiteRemoteAddress"), AddressPattern::networks);
        boolean admin = parse(members.get("admin"), PlainAclParser::flag);
        if (users.putIfAbsent(name, rights.toUser(name, secret, admin)) != null) {
            warnings.add(at(node.getStartMark()) + "account " + name
                    + " is ignored, because an earlier one has its accessKey");
        } else if (!networks.isEmpty()) {
            addresses.put(name, AddressList.parse(String.join(",", networks)));
        }
    }

    private void addRights(PlainRights rights, AclResource.Type type, @Nullable Node fallback, @Nullable Node entries)
            throws IOException {
        warn(fallback, parse(fallback, word -> rights.setDefault(type, word)));
        for (Node entry : list(entries)) {
            warn(entry, parse(entry, text -> rights.add(type, text)));
        }
    }

    private void warn(@Nullable Node node, Optional<String> warning) {
        warning.ifPresent(text -> warnings.add(at(Objects.requireNonNull(node).getStartMark()) + text));
    }

    private static boolean flag(String word) {
        if (!word.matches("(?i)|true|false|yes|no|on|off")) {
            throw new IllegalArgumentException("admin must be true or false");
        }
        return word.matches("(?i)true|yes|on");
    }

    /** Applies a function to a value's text, which is empty if the value is absent. */
    private <T> T parse(@Nullable Node node, Function<String, T> function) throws IOException {
        try {
            return function.apply(text(node));
        } catch (IllegalArgumentException invalid) {
            throw invalid(Objects.requireNonNull(node), String.valueOf(invalid.getMessage()));
        }
    }

    /** An unknown key is reported by its line only: after a missing space, it could contain a secret. */
    private Map<String, Node> members(Node node, Set<String> known) throws IOException {
        if (!(node instanceof MappingNode mapping)) {
            throw invalid(
                    node,
                    "keys such as " + new TreeSet<>(known).first()
                            + " are expected here, each with a colon and a space");
        }
        Map<String, Node> members = new HashMap<>();
        for (NodeTuple member : mapping.getValue()) {
            String key = text(member.getKeyNode());
            if (!known.contains(key) && !key.equals(MERGE)) {
                skipUnknown(member.getKeyNode(), key, known);
            } else if (members.put(key, member.getValueNode()) != null) {
                throw invalid(
                        member.getKeyNode(),
                        key + " appears twice; remove one, or start a new account with a dash and a space");
            }
        }
        Node merged = members.remove(MERGE);
        if (merged != null) {
            for (Node source : merged instanceof SequenceNode list ? list.getValue() : List.of(merged)) {
                if (source.isRecursive()) {
                    throw invalid(source, "a mapping cannot be merged into itself");
                }
                members(source, known).forEach(members::putIfAbsent);
            }
        }
        return members;
    }

    /** A key that was meant to list permissions or accounts is refused, because a DENY would be lost with it. */
    private void skipUnknown(Node node, String key, Set<String> known) throws IOException {
        if (ACCOUNT_KEYS.contains(key) || key.equals("accounts")) {
            throw invalid(node, key + " does not belong here; check its indentation");
        }
        Optional<String> nearest = NearestName.of(key, known);
        String hint = nearest.map(meant -> ", did you mean " + meant + "?").orElse("");
        if (NearestName.of(key, LISTS, 2).filter(known::contains).isPresent()) {
            throw invalid(node, "unknown key" + hint);
        }
        warnings.add(at(node.getStartMark()) + "unknown key ignored" + hint);
    }

    private List<Node> list(@Nullable Node node) throws IOException {
        if (node instanceof SequenceNode sequence) {
            return sequence.getValue();
        }
        if (node != null && !(node instanceof ScalarNode && text(node).isEmpty())) {
            throw invalid(node, "a list is expected; start each item with a dash and a space");
        }
        return List.of();
    }

    private String text(@Nullable Node node) throws IOException {
        if (node == null) {
            return "";
        }
        if (!(node instanceof ScalarNode scalar)) {
            throw invalid(node, "a single value is expected; quote it if it has brackets or a colon");
        }
        return scalar.isPlain() && scalar.getValue().matches("~|null|Null|NULL") ? "" : scalar.getValue();
    }

    private IOException invalid(Node node, String cause) {
        return new IOException(at(node.getStartMark()) + cause);
    }

    private String at(Optional<Mark> mark) {
        return "ACL file " + file
                + mark.map(found -> ", line " + (found.getLine() + 1)).orElse("") + ": ";
    }
}
