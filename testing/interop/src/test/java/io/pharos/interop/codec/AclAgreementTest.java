package io.pharos.interop.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.state.access.Rights;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AclResource;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.auth.authentication.model.User;
import org.apache.rocketmq.auth.authorization.chain.AclAuthorizationHandler;
import org.apache.rocketmq.auth.authorization.context.DefaultAuthorizationContext;
import org.apache.rocketmq.auth.authorization.enums.Decision;
import org.apache.rocketmq.auth.authorization.enums.PolicyType;
import org.apache.rocketmq.auth.authorization.model.Acl;
import org.apache.rocketmq.auth.authorization.model.Environment;
import org.apache.rocketmq.auth.authorization.model.Policy;
import org.apache.rocketmq.auth.authorization.model.PolicyEntry;
import org.apache.rocketmq.auth.authorization.model.Resource;
import org.apache.rocketmq.auth.config.AuthConfig;
import org.apache.rocketmq.common.action.Action;
import org.junit.jupiter.api.Test;

/**
 * Generated policies get the same decision for each action from our evaluator and from that of Apache RocketMQ 5.5.0. For a request
 * that accepts several actions, one allowed action suffices here, whereas a Deny of another one can refuse it there.
 */
class AclAgreementTest {
    private static final List<String> TYPES = List.of("Topic", "Group", "Cluster");
    private static final List<String> NAMES = List.of("a", "ab", "abc", "b", "A");
    private static final List<String> ACTIONS = List.of("Pub", "Sub", "Get", "Update", "Create", "Delete", "List");
    private static final List<String> NETWORKS = List.of("10.0.0.0/8", "10.1.0.0/16", "10.1.2.3", "192.168.0.0/24");
    private static final List<String> CALLERS =
            List.of("10.1.2.3", "10.1.9.9", "10.200.0.1", "192.168.0.7", "172.16.0.1");

    private final Random random = new Random(Long.getLong("seed", 1));
    private final User user = User.of("u");

    private String any(List<String> values) {
        return values.get(random.nextInt(values.size()));
    }

    private Set<String> some(List<String> values, int min, int max) {
        return Stream.generate(() -> any(values))
                .limit(min + random.nextInt(max - min + 1))
                .collect(Collectors.toSet());
    }

    private List<AclEntry> entries() {
        Map<String, AclEntry> entries = new LinkedHashMap<>();
        for (int left = 1 + random.nextInt(14); left > 0; left--) {
            String resource = any(List.of(
                    "*", any(TYPES) + ":*", any(TYPES) + ":" + any(NAMES) + "*", any(TYPES) + ":" + any(NAMES)));
            AclEntry entry = new AclEntry(
                    random.nextInt(3) == 0 ? AclEntry.Policy.DEFAULT : AclEntry.Policy.CUSTOM,
                    AclResource.parse(resource),
                    random.nextInt(4) == 0 ? Set.of(AclAction.ALL) : actions(some(ACTIONS, 1, 4)),
                    random.nextBoolean() ? List.of() : List.copyOf(some(NETWORKS, 1, 2)),
                    random.nextInt(3) > 0);
            entries.put(entry.policy() + resource, entry);
        }
        return List.copyOf(entries.values());
    }

    private static Set<AclAction> actions(Set<String> words) {
        return words.stream().map(AclAction::parse).collect(Collectors.toSet());
    }

    private static List<Action> theirs(Collection<?> actions) {
        return actions.stream()
                .map(action -> Action.getByName(action.toString()))
                .toList();
    }

    private Acl theirAcl(List<AclEntry> entries) {
        List<Policy> policies = new ArrayList<>();
        entries.stream()
                .collect(Collectors.groupingBy(AclEntry::policy))
                .forEach((policy, own) -> policies.add(Policy.of(
                        PolicyType.getByName(policy.toString()),
                        own.stream()
                                .map(entry -> PolicyEntry.of(
                                        Resource.of(entry.resource().toString()),
                                        theirs(entry.actions()),
                                        Environment.of(entry.sourceIps()),
                                        Decision.getByName(entry.decision())))
                                .toList())));
        return Acl.of(user, policies);
    }

    @Test
    void decisionsAgree() throws Exception {
        AclAuthorizationHandler apache = new AclAuthorizationHandler(new AuthConfig());
        // The public method would first read the ACL from RocksDB.
        Method match = AclAuthorizationHandler.class.getDeclaredMethod(
                "matchPolicyEntries", DefaultAuthorizationContext.class, Acl.class);
        match.setAccessible(true);
        Map<String, Integer> outcomes = new TreeMap<>();
        for (int policy = 0; policy < 3_000; policy++) {
            List<AclEntry> entries = entries();
            Rights ours = new Rights(entries);
            Acl acl = theirAcl(entries);
            for (int request = 0; request < 20; request++) {
                String resource = any(TYPES) + ":" + (random.nextInt(10) == 0 ? "*" : any(NAMES));
                Set<String> actions = some(ACTIONS, 1, 2);
                String caller = any(CALLERS);
                Set<String> expected = new HashSet<>();
                for (String action : actions) {
                    PolicyEntry entry = (PolicyEntry) match.invoke(
                            apache,
                            DefaultAuthorizationContext.of(user, Resource.of(resource), theirs(Set.of(action)), caller),
                            acl);
                    expected.add(entry == null ? "none" : entry.getDecision().getName());
                }
                AclEntry actual = ours.decide(
                        AclResource.parse(resource), actions(actions), list -> list.contains(caller + ":1"));
                String decision = Stream.of("Allow", "Deny", "none")
                        .filter(expected::contains)
                        .findFirst()
                        .orElseThrow();
                assertThat(actual == null ? "none" : actual.decision())
                        .as("%s on %s from %s with %s", actions, resource, caller, entries)
                        .isEqualTo(decision);
                outcomes.merge(decision, 1, Integer::sum);
            }
        }
        assertThat(outcomes)
                .hasSize(3)
                .allSatisfy((decision, count) -> assertThat(count).isGreaterThan(5_000));
    }
}
