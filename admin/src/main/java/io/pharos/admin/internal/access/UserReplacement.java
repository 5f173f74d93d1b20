package io.pharos.admin.internal.access;

import io.pharos.admin.internal.cluster.ApacheFeatures;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.access.UserRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes some users the only ones of a broker, which may run Apache RocketMQ. It can be repeated.
 *
 * @param signer the user who signs the requests. It is never deleted, and is changed last, because its secret may change
 */
public record UserReplacement(AdminClient client, List<UserDetails> users, String signer) {
    /** A user that a server would lose, or with an {@code entry} only that right. */
    public record Removal(
            String server, String user, @Nullable String entry) {
        public String describe() {
            return server + " would delete " + (entry == null ? "user " + user : "the entry " + entry + " of " + user);
        }
    }

    /** What {@link #run} would delete. Changes nothing. */
    public Partial<List<Removal>> removals(Scope scope) {
        Survey<List<Removal>> found = Survey.of(
                client,
                scope,
                master -> Stream.concat(
                                removals(master.name(), BrokerUsers.of(master)),
                                apacheSlavesOf(master).stream().flatMap(slave -> removals(slave.address(), slave)))
                        .toList());
        found.requireOneCluster();
        return found.map(all -> all.values().stream().flatMap(List::stream).toList());
    }

    private Stream<Removal> removals(String server, BrokerUsers target) {
        List<UserDetails> before = target.list();
        Map<String, List<AclEntry>> wanted =
                users.stream().collect(Collectors.toMap(UserDetails::name, UserDetails::entries));
        return Stream.concat(
                unlisted(before).stream().map(name -> new Removal(server, name, null)),
                before.stream()
                        .filter(BrokerUsers::isUser)
                        .flatMap(user -> user.entries().stream()
                                .filter(entry -> !wanted.getOrDefault(user.name(), user.entries())
                                        .contains(entry))
                                .map(entry -> new Removal(server, user.name(), entry.toString()))));
    }

    private List<String> unlisted(List<UserDetails> before) {
        Set<String> names = users.stream().map(UserDetails::name).collect(Collectors.toSet());
        return before.stream()
                .filter(BrokerUsers::isUser)
                .map(UserDetails::name)
                .filter(name -> !names.contains(name) && !name.equals(signer))
                .toList();
    }

    public List<Outcome> run(Scope scope) {
        Survey<List<UserDetails>> present =
                Survey.of(client, scope, broker -> BrokerUsers.of(broker).list());
        present.requireOneCluster();
        return ChangeExecutor.run(ChangePlan.of(
                ChangePlan.Kind.REVOKING,
                present,
                (broker, before) -> Step.of(() -> replace(BrokerUsers.of(broker), before) + replaceOnSlaves(broker))));
    }

    /** Apache RocketMQ does not replicate users, and its slaves serve consumers. */
    private List<BrokerUsers> apacheSlavesOf(BrokerClient master) {
        if (master.ref().slaves().isEmpty() || !ApacheFeatures.isApache(master.config())) {
            return List.of();
        }
        return master.ref().slaves().stream()
                .map(address -> BrokerClient.at(client, master.name(), address))
                .filter(slave -> ApacheFeatures.isApache(slave.config()))
                .map(BrokerUsers::of)
                .toList();
    }

    private String replaceOnSlaves(BrokerClient master) {
        return apacheSlavesOf(master).stream()
                .map(slave -> "; slave " + slave.address() + ": " + replace(slave, slave.list()))
                .collect(Collectors.joining());
    }

    private String replace(BrokerUsers target, List<UserDetails> before) {
        List<UserDetails> wanted = target.withoutOwnCredentials(users);
        wanted.stream().filter(user -> !user.name().equals(signer)).forEach(target::overwrite);
        List<String> removed = unlisted(before);
        removed.forEach(name -> remove(target, name));
        wanted.stream().filter(user -> user.name().equals(signer)).forEach(target::overwrite);
        return wanted.size() + " users imported" + (removed.isEmpty() ? "" : "; removed " + String.join(", ", removed));
    }

    /** Pharos deletes no user that its configuration would create again. */
    private void remove(BrokerUsers target, String name) {
        try {
            target.delete(name);
        } catch (AdminException refused) {
            if (!refused.hasCode(ResponseCode.NO_PERMISSION)) {
                throw refused;
            }
            client.call(
                    target.address(), UserRequest.of(UserRequest.Kind.UPDATE, new UserInfo(name, null, null, false)));
            client.warn("user " + name + " is disabled, and not deleted: " + refused.getMessage());
        }
    }
}
