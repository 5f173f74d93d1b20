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
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.access.UserRequest;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Makes some users the only ones of a broker, which may run Apache RocketMQ. It can be repeated.
 *
 * @param signer the user who signs the requests. It is never deleted, and is changed last, because its secret may change
 */
public record UserReplacement(AdminClient client, List<UserDetails> users, String signer) {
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
    private String replaceOnSlaves(BrokerClient master) {
        if (master.ref().slaves().isEmpty() || !ApacheFeatures.isApache(master.config())) {
            return "";
        }
        StringBuilder outcome = new StringBuilder();
        for (String address : master.ref().slaves()) {
            BrokerClient slave = BrokerClient.at(client, master.name(), address);
            if (ApacheFeatures.isApache(slave.config())) {
                BrokerUsers target = BrokerUsers.of(slave);
                outcome.append("; slave ").append(address).append(": ").append(replace(target, target.list()));
            }
        }
        return outcome.toString();
    }

    private String replace(BrokerUsers target, List<UserDetails> before) {
        List<UserDetails> wanted = target.withoutOwnCredentials(users);
        wanted.stream().filter(user -> !user.name().equals(signer)).forEach(target::overwrite);
        Set<String> names = users.stream().map(UserDetails::name).collect(Collectors.toSet());
        List<String> removed = before.stream()
                .filter(BrokerUsers::isUser)
                .map(UserDetails::name)
                .filter(name -> !names.contains(name) && !name.equals(signer))
                .toList();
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
