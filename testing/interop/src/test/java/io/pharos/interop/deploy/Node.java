package io.pharos.interop.deploy;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** A value in a YAML or JSON document. A path is a list of keys and indexes, separated by dots. */
record Node(@Nullable Object value) {
    static List<Node> parse(String documents) {
        List<Node> nodes = new ArrayList<>();
        new Load(LoadSettings.builder().build()).loadAllFromString(documents).forEach(one -> nodes.add(new Node(one)));
        return nodes.stream().filter(Node::exists).toList();
    }

    boolean exists() {
        return value != null;
    }

    Node at(String path) {
        Object current = value;
        for (String key : path.split("\\.", -1)) {
            current = current instanceof List<?> list
                    ? list.get(Integer.parseInt(key))
                    : current instanceof Map<?, ?> map ? map.get(key) : null;
        }
        return new Node(current);
    }

    /** Empty if the path leads nowhere. */
    String text(String path) {
        Node node = at(path);
        return node.exists() ? String.valueOf(node.value) : "";
    }

    List<Node> list(String path) {
        return at(path).value instanceof List<?> list
                ? list.stream().map(Node::new).toList()
                : List.of();
    }

    List<String> texts(String path) {
        return list(path).stream().map(node -> String.valueOf(node.value)).toList();
    }

    Map<String, String> map(String path) {
        Map<String, String> entries = new LinkedHashMap<>();
        if (at(path).value instanceof Map<?, ?> map) {
            map.forEach((key, item) -> entries.put(String.valueOf(key), String.valueOf(item)));
        }
        return entries;
    }
}
