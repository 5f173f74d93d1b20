package io.pharos.broker.state.access;

import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AclResource;
import io.pharos.remoting.access.AddressList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The one evaluator: finds the entry of a user that decides on an action. Immutable. */
public final class Rights {

    /** Custom before default, then the most specific resource, then Deny before Allow. */
    private static final Comparator<Rule> PRECEDENCE = Comparator.<Rule, AclEntry.Policy>comparing(
                    rule -> rule.entry.policy())
            .thenComparing(rule -> rule.entry.resource().type() == AclResource.Type.ANY)
            .thenComparing(rule -> rule.entry.resource().prefix())
            .thenComparingInt(rule -> -rule.entry.resource().name().length())
            .thenComparing(rule -> rule.entry.allow());

    static final Rights NONE = new Rights(List.of());

    private final List<AclEntry> entries;

    /** The rules of single resources, by name. Each list is in the order of precedence. */
    private final Map<String, List<Rule>> exact;

    private final List<Rule> prefixed;

    /** {@code addresses} are those of an Allow entry, and all others for a Deny entry. */
    private record Rule(AclEntry entry, @Nullable AddressList addresses) {
        static Rule of(AclEntry entry) {
            if (entry.sourceIps().isEmpty()) {
                return new Rule(entry, null);
            }
            AddressList listed = AddressList.parse(String.join(",", entry.sourceIps()));
            return new Rule(entry, entry.allow() ? listed : listed.complement());
        }

        /** Behind a proxy, Allow needs both addresses in the list, and one suffices for Deny. */
        boolean appliesTo(AclAction action, Predicate<AddressList> comesFrom) {
            return (entry.actions().contains(AclAction.ALL) || entry.actions().contains(action))
                    && (addresses == null || comesFrom.test(addresses) == entry.allow());
        }
    }

    /** Throws {@link IllegalArgumentException} for a source address that is none. */
    public Rights(List<AclEntry> entries) {
        this.entries = List.copyOf(entries);
        List<Rule> rules = entries.stream().map(Rule::of).sorted(PRECEDENCE).toList();
        prefixed = rules.stream().filter(rule -> rule.entry.resource().prefix()).toList();
        exact = rules.stream()
                .filter(rule -> !rule.entry.resource().prefix())
                .collect(Collectors.groupingBy(rule -> rule.entry.resource().name(), Collectors.toUnmodifiableList()));
    }

    List<AclEntry> entries() {
        return entries;
    }

    /**
     * The entry that decides whether any one of the actions is allowed; null if none matches, which means no. For a prefix,
     * entries of single names within it are not considered.
     *
     * @param comesFrom whether the caller's addresses are all in a list
     */
    public @Nullable AclEntry decide(AclResource resource, Set<AclAction> actions, Predicate<AddressList> comesFrom) {
        return anyOf(actions, action -> decide(resource, action, comesFrom));
    }

    /** As {@link #decide}, but a prefix is allowed only if every name within it is. */
    @Nullable
    AclEntry decideAll(AclResource resource, Set<AclAction> actions, Predicate<AddressList> comesFrom) {
        return anyOf(actions, action -> decideAll(resource, action, comesFrom));
    }

    /** Each action is decided by itself, so that a Deny of one does not hide an Allow of another. */
    private static @Nullable AclEntry anyOf(Set<AclAction> actions, Function<AclAction, @Nullable AclEntry> decide) {
        AclEntry denying = null;
        for (AclAction action : actions) {
            AclEntry entry = decide.apply(action);
            if (entry != null && entry.allow()) {
                return entry;
            }
            denying = denying == null ? entry : denying;
        }
        return denying;
    }

    private @Nullable AclEntry decide(AclResource resource, AclAction action, Predicate<AddressList> comesFrom) {
        Rule single = first(exact.getOrDefault(resource.name(), List.of()), resource, action, comesFrom);
        if (single != null && single.entry.policy() == AclEntry.Policy.CUSTOM) {
            return single.entry;
        }
        Rule wider = first(prefixed, resource, action, comesFrom);
        if (wider != null && (single == null || wider.entry.policy() == AclEntry.Policy.CUSTOM)) {
            return wider.entry;
        }
        return single == null ? null : single.entry;
    }

    private @Nullable AclEntry decideAll(AclResource resource, AclAction action, Predicate<AddressList> comesFrom) {
        AclEntry general = decide(resource, action, comesFrom);
        if (general == null || !general.allow() || !resource.prefix()) {
            return general;
        }
        for (AclEntry entry : entries) {
            if (!entry.allow() && resource.contains(entry.resource())) {
                AclEntry within = decide(entry.resource(), action, comesFrom);
                if (within != null && !within.allow()) {
                    return within;
                }
            }
        }
        return general;
    }

    /** Whether these rights include, from every address, all that an entry allows. */
    boolean include(AclEntry other) {
        Set<AclAction> actions = other.actions().contains(AclAction.ALL)
                ? EnumSet.complementOf(EnumSet.of(AclAction.ALL))
                : other.actions();
        return !other.allow()
                || actions.stream().allMatch(action -> {
                    AclEntry own = decideAll(other.resource(), action, addresses -> false);
                    return own != null && own.allow();
                });
    }

    private static @Nullable Rule first(
            List<Rule> rules, AclResource resource, AclAction action, Predicate<AddressList> comesFrom) {
        for (Rule rule : rules) {
            if (rule.entry.resource().contains(resource) && rule.appliesTo(action, comesFrom)) {
                return rule;
            }
        }
        return null;
    }
}
