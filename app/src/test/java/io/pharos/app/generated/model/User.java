package io.pharos.app.generated.model;

import java.util.Comparator;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** A normal user and its entries. One that is deleted and created again is another object. */
public final class User {
    private final SortedMap<String, Entry> entries = new TreeMap<>();
    private String secret;
    private String previousSecret;
    private long previousValidUntil;
    private boolean enabled = true;

    /** Allows or denies actions on a resource. */
    private record Entry(boolean allow, Set<String> actions) {}

    /** {@code previous} is the user that had this name before, or null. Its secret is not valid. */
    public User(String secret, User previous) {
        this.secret = secret;
        previousSecret = previous == null ? "never-valid" : previous.secret;
    }

    public String secret(boolean previous) {
        return previous ? previousSecret : secret;
    }

    public void rotate(String next, long previousUntil) {
        previousSecret = secret;
        previousValidUntil = previousUntil;
        secret = next;
    }

    public boolean isEnabled() {
        return enabled;
    }

    public void setEnabled(boolean value) {
        enabled = value;
    }

    public Set<String> resources() {
        return entries.keySet();
    }

    /** Adds an action to an entry with the same decision, and replaces any other. */
    public void put(String resource, String action, boolean allow) {
        Set<String> actions = new TreeSet<>(Set.of(action));
        if (entries.containsKey(resource) && entries.get(resource).allow() == allow) {
            actions.addAll(entries.get(resource).actions());
        }
        entries.put(resource, new Entry(allow, actions));
    }

    public void revoke(String resource) {
        entries.remove(resource);
    }

    /** Deleting a topic or a group removes the entry that allows exactly its name. */
    void deleted(String resource) {
        entries.computeIfPresent(resource, (same, entry) -> entry.allow() ? null : entry);
    }

    public boolean isAuthenticated(boolean withPreviousSecret, long now) {
        return !withPreviousSecret || now < previousValidUntil;
    }

    /** A name decides before the longest prefix. Without an entry, the action is denied. */
    public boolean may(String action, String resource) {
        return enabled
                && entries.keySet().stream()
                        .filter(pattern -> pattern.equals(resource)
                                || (pattern.endsWith("*") && resource.startsWith(pattern.replace("*", ""))))
                        .filter(pattern -> entries.get(pattern).actions().contains(action))
                        .max(Comparator.comparing(
                                pattern -> pattern.equals(resource) ? Integer.MAX_VALUE : pattern.length()))
                        .map(pattern -> entries.get(pattern).allow())
                        .orElse(false);
    }
}
