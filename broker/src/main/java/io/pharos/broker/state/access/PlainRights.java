package io.pharos.broker.state.access;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AclResource;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.route.Names;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Collects the permissions of one ACL 1.0 account, and expresses them as entries. Not thread-safe. */
final class PlainRights {
    /** ACL 1.0 lets any account query and reset offsets. Here that follows SUB. */
    private static final Set<AclAction> SUB = Set.of(AclAction.SUB, AclAction.GET, AclAction.UPDATE);

    private final Map<AclResource, Set<AclAction>> named = new LinkedHashMap<>();
    private final Map<AclResource.Type, Set<AclAction>> defaults = new EnumMap<>(AclResource.Type.class);

    /** Throws {@link IllegalArgumentException} for an unknown word. A blank one means DENY. */
    private static Set<AclAction> parse(String word) {
        Set<AclAction> actions = EnumSet.noneOf(AclAction.class);
        switch (word.strip()) {
            case "", "DENY", "ANY" -> {}
            case "PUB" -> actions.add(AclAction.PUB);
            case "SUB" -> actions.addAll(SUB);
            case "PUB|SUB", "SUB|PUB" -> {
                actions.add(AclAction.PUB);
                actions.addAll(SUB);
            }
            default ->
                throw new IllegalArgumentException("unknown permission [" + Quoted.bounded(word)
                        + "]; use DENY, PUB, SUB or PUB|SUB, in upper case");
        }
        return actions;
    }

    /** Apache RocketMQ's manual lists ANY, but its brokers read that word as DENY. */
    private static Optional<String> warningFor(String word) {
        return word.strip().equals("ANY")
                ? Optional.of("ANY allows nothing, as in Apache RocketMQ; write PUB|SUB to allow both")
                : Optional.empty();
    }

    /** Returns a warning if the word does not mean what it seems to. */
    Optional<String> setDefault(AclResource.Type type, String word) {
        defaults.put(type, parse(word));
        return warningFor(word);
    }

    /** Adds {@code name=PERMISSION}. Returns a warning if the entry does not mean what it seems to. */
    Optional<String> add(AclResource.Type type, String entry) {

        String[] parts = entry.split("=", -1);
        if (parts.length != 2 || parts[0].isBlank() || parts[1].isBlank()) {
            throw new IllegalArgumentException("[" + Quoted.bounded(entry) + "] must have the form name=PUB|SUB");
        }
        Set<AclAction> actions = parse(parts[1]);
        String name = parts[0].strip();
        boolean retry = type == AclResource.Type.TOPIC && name.startsWith(Names.RETRY);
        String own = retry ? name.substring(Names.RETRY.length()) : name;
        if (!own.matches("[^*,\\s\\p{Cc}]{1,255}")) {
            return Optional.of("the entry matches nothing, because ACL 1.0 has only exact names");
        }
        Set<AclAction> before = named.put(AclResource.of(retry ? AclResource.Type.GROUP : type, own), actions);
        return before == null || before.equals(actions)
                ? warningFor(parts[1])
                : Optional.of(
                        "the entry replaces an earlier one for " + Quoted.bounded(own) + ", as in Apache RocketMQ");
    }

    /** In Apache RocketMQ 4.9, an administrator with a list entry is bound by its lists and defaults. */
    UserDetails toUser(String name, String secret, boolean admin) {
        if (admin && named.isEmpty()) {
            return new UserDetails(new UserInfo(name, secret, true, true), List.of());
        }
        List<AclEntry> entries = new ArrayList<>();
        named.forEach((resource, actions) -> {
            if (!actions.isEmpty()) {
                entries.add(new AclEntry(AclEntry.Policy.CUSTOM, resource, actions, List.of(), true));
            }
            // A name's own entry hides the default, also for the actions that it lacks.
            if (!actions.containsAll(defaults.getOrDefault(resource.type(), Set.of()))) {
                entries.add(new AclEntry(AclEntry.Policy.DEFAULT, resource, Set.of(AclAction.ALL), List.of(), false));
            }
        });
        defaults.forEach((type, actions) -> {
            if (!actions.isEmpty()) {
                entries.add(new AclEntry(AclEntry.Policy.DEFAULT, AclResource.all(type), actions, List.of(), true));
            }
        });
        entries.add(admin ? AclEntry.allow("Cluster:*", AclAction.ALL) : AclEntry.allow("Cluster:*", AclAction.GET));
        entries.add(
                admin
                        ? AclEntry.allow("*", AclAction.CREATE, AclAction.UPDATE, AclAction.DELETE, AclAction.LIST)
                        : AclEntry.allow("*", AclAction.LIST));
        return new UserDetails(new UserInfo(name, secret, false, true), entries);
    }
}
