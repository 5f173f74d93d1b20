package io.pharos.app.apply;

import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.app.cli.AttributeText;
import io.pharos.base.internal.NearestName;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.server.text.YamlText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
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

/** A value of a YAML file that knows its line. Every fault becomes an {@link AdminException} with that line. */
public record YamlValue(String file, Node node, int line) {
    private static final int MAX_CHARS = 64 << 20;

    /** Empty for a file without content. */
    public static Optional<YamlValue> parse(String file, String text) {
        try {
            LoadSettings settings = LoadSettings.builder()
                    .setCodePointLimit(MAX_CHARS)
                    .setMaxAliasesForCollections(100_000)
                    .build();
            return new Compose(settings)
                    .composeString(YamlText.clean(text))
                    .map(root -> new YamlValue(file, root, lineOf(root.getStartMark())));
        } catch (IllegalArgumentException control) {
            throw AdminException.rejected(file + ", " + control.getMessage());
        } catch (MarkedYamlEngineException syntax) {
            String problem = String.valueOf(syntax.getProblem());
            String hint = problem.contains("TAB")
                    ? "indent with spaces"
                    : String.valueOf(syntax.getContext()).contains("alias")
                            ? "quote a value that starts with *"
                            : "check the indentation, colons and quotes";
            throw AdminException.rejected(
                    file + ", line " + lineOf(syntax.getProblemMark()) + ": " + Quoted.bounded(problem) + "; " + hint);
        } catch (YamlEngineException unusable) {
            throw AdminException.rejected(
                    file + " is not YAML: " + Quoted.bounded(String.valueOf(unusable.getMessage())));
        }
    }

    private static int lineOf(Optional<Mark> mark) {
        return mark.map(found -> found.getLine() + 1).orElse(1);
    }

    public AdminException invalid(String cause) {
        return AdminException.rejected(file + ", line " + line + ": " + cause);
    }

    /** Runs a check of this value, and adds the line number to its error. */
    public <T> T checked(Supplier<T> check) {
        try {
            return check.get();
        } catch (RequestFailed refusal) {
            throw invalid(refusal.remark());
        } catch (AdminException | IllegalArgumentException refusal) {
            String cause = String.valueOf(refusal.getMessage());
            throw cause.startsWith(file + ", line ") ? AdminException.rejected(cause) : invalid(cause);
        }
    }

    boolean isEmpty() {
        return node instanceof ScalarNode scalar
                && scalar.isPlain()
                && scalar.getValue().matches("|~|null");
    }

    boolean isMap() {
        return node instanceof MappingNode;
    }

    /** The members in their order, each with the line of its key. {@code <<} merges a mapping, or a list of them in which the first wins. */
    public Map<String, YamlValue> members() {
        Map<String, YamlValue> members = new LinkedHashMap<>();
        if (isEmpty()) {
            return members;
        }
        if (!(node instanceof MappingNode mapping) || mapping.isRecursive()) {
            throw invalid("keys are expected here, each with a colon and a space");
        }

        for (NodeTuple member : mapping.getValue()) {
            int keyLine = lineOf(member.getKeyNode().getStartMark());
            String key = new YamlValue(file, member.getKeyNode(), keyLine).text();
            YamlValue value = new YamlValue(file, member.getValueNode(), keyLine);
            if (members.put(key, value) != null) {
                throw value.invalid("[" + Quoted.bounded(key) + "] appears twice");
            }
        }
        YamlValue merged = members.remove("<<");
        if (merged != null) {
            for (YamlValue source : merged.node instanceof SequenceNode ? merged.items() : List.of(merged)) {
                source.members().forEach(members::putIfAbsent);
            }
        }
        return members;
    }

    /** The same, if there are no other keys than these. */
    public Map<String, YamlValue> members(String... known) {
        Map<String, YamlValue> members = members();
        members.forEach((key, value) -> {
            if (!List.of(known).contains(key)) {
                throw value.invalid("unknown key [" + Quoted.bounded(key) + "]; "
                        + NearestName.of(key, List.of(known))
                                .map(nearest -> "did you mean " + nearest + "?")
                                .orElse("use " + String.join(", ", known)));
            }
        });
        return members;
    }

    public List<YamlValue> items() {
        if (isEmpty()) {
            return List.of();
        }
        if (!(node instanceof SequenceNode sequence)) {
            throw invalid("a list is expected; start each item with a dash and a space");
        }
        return sequence.getValue().stream()
                .map(item -> new YamlValue(file, item, lineOf(item.getStartMark())))
                .toList();
    }

    /** A list of at least one text, or one text with commas. */
    public List<String> texts() {
        List<String> texts = node instanceof ScalarNode
                ? Stream.of(text().split(",", -1)).map(String::strip).toList()
                : items().stream().map(YamlValue::text).toList();
        if (texts.isEmpty() || texts.contains("")) {
            throw invalid("a value is missing; give one, or remove the key");
        }
        return texts;
    }

    public String text() {
        if (!(node instanceof ScalarNode scalar) || scalar.getValue().isEmpty()) {
            throw invalid("a single value is expected");
        }
        return scalar.getValue();
    }

    boolean flag() {
        return AttributeText.flag(text())
                .orElseThrow(() -> invalid("[" + Quoted.bounded(text()) + "] must be true or false"));
    }

    public int count() {
        if (!text().matches("[0-9]{1,9}")) {
            throw invalid("[" + Quoted.bounded(text()) + "] must be a whole number that is not negative");
        }
        return Integer.parseInt(text());
    }
}
