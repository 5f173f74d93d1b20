package io.pharos.app.generated.model;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The unfinished messages of each key for a group that asks for order. It knows no queues, because the promise names none. */
public final class KeyOrder {
    private final Map<String, List<Message>> unfinished = new TreeMap<>();
    private final Map<Message, String> keys = new LinkedHashMap<>();
    private final Set<Message> held = new HashSet<>();

    /** A send was acknowledged. */
    public void sent(String key, Message message) {
        keys.put(message, key);
        unfinished.computeIfAbsent(key, first -> new ArrayList<>()).add(message);
    }

    /** Checks one response. It may have several messages of a key, which its consumer then processes in turn. */
    public void delivered(List<Message> response) {
        for (Message message : response) {
            List<Message> ofKey = unfinished.get(keys.get(message));
            Rule.ORDER.check(ofKey.contains(message) && held.add(message), () -> message + " was delivered again");
        }
        checkOrder(response);
    }

    /** Checks a response that may repeat finished messages, and whose consumer finishes none. */
    public void checkOrder(List<Message> response) {
        for (Message message : response) {
            List<Message> ofKey = unfinished.get(keys.get(message));
            List<Message> earlier = ofKey.subList(0, Math.max(0, ofKey.indexOf(message)));
            Rule.ORDER.check(
                    response.subList(0, response.indexOf(message)).containsAll(earlier),
                    () -> message + " of key " + keys.get(message) + " has overtaken " + earlier);
        }
    }

    public void finished(Message message) {
        held.remove(message);
        unfinished.get(keys.get(message)).remove(message);
    }

    /** The group, which has finished everything, is owed all messages again. */
    public void replay() {
        keys.forEach((message, key) -> unfinished.get(key).add(message));
    }

    public List<Message> unfinished() {
        return unfinished.values().stream().flatMap(List::stream).toList();
    }
}
