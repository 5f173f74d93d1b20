package io.pharos.admin.internal.access;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.Acl;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.DeleteAcl;
import io.pharos.protocol.internal.access.GetAcl;
import io.pharos.protocol.internal.access.ListAcls;
import io.pharos.protocol.internal.access.ListUsers;
import io.pharos.protocol.internal.access.PutAcl;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.access.UserRequest;
import io.pharos.protocol.internal.refusal.KnownRemarks;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The users of one broker. Works on Pharos, and on Apache RocketMQ with ACL 2.0. */
public record BrokerUsers(AdminClient client, String address) {
    /** What {@link #add} found. */
    public enum Added {
        CREATED,
        UNCHANGED,
        /** The user exists with another secret or other rights, and keeps them. */
        DIFFERENT
    }

    public static BrokerUsers of(BrokerClient broker) {
        return new BrokerUsers(broker.client(), broker.ref().address());
    }

    /** All who can sign, without secrets. Empty on a broker that has no users. */
    public List<UserDetails> list() {
        return read(false).stream()
                .map(details -> {
                    UserInfo user = details.user();
                    return new UserDetails(
                            new UserInfo(user.name(), null, user.isSuper(), user.isEnabled()),
                            details.entries(),
                            details.source(),
                            details.previousSecretUntil(),
                            details.secretCheck(),
                            null);
                })
                .toList();
    }

    /** Whether each of these names can sign. */
    public boolean hasAll(List<UserDetails> users) {
        return list().stream()
                .map(UserDetails::name)
                .collect(Collectors.toSet())
                .containsAll(users.stream().map(UserDetails::name).toList());
    }

    /** The users that another broker can be given. A Pharos broker encrypts their secrets. */
    public List<UserDetails> export() {
        boolean any = read(false).stream().anyMatch(BrokerUsers::isUser);
        return any ? read(true).stream().filter(BrokerUsers::isUser).toList() : List.of();
    }

    /** False for an account of a file, which each broker has for itself. */
    public static boolean isUser(UserDetails details) {
        return !Set.of("credentials", "aclEnable").contains(details.source());
    }

    /** In what two brokers differ on a user; null if in nothing that their lists show. */
    public static @Nullable String difference(UserDetails one, UserDetails other) {
        if (!one.user().equals(other.user())) {
            return "type or status";
        }
        if (!Set.copyOf(one.entries()).equals(Set.copyOf(other.entries()))) {
            return "rights";
        }
        return haveComparableSecrets(one, other) && !Objects.equals(one.secretCheck(), other.secretCheck())
                ? "secret"
                : null;
    }

    /** Whether two lists have checks of a secret that were made with the same key. */
    public static boolean haveComparableSecrets(UserDetails one, UserDetails other) {
        String check = one.secretCheck();
        String otherCheck = other.secretCheck();
        return check != null
                && otherCheck != null
                && otherCheck.startsWith(check.substring(0, check.lastIndexOf(':') + 1));
    }

    /** The names in a {@link #list} that are credentials of servers or operators. */
    public static Set<String> superCredentials(List<UserDetails> listed) {
        return listed.stream()
                .filter(account ->
                        account.source().equals("credentials") && account.user().isSuper())
                .map(UserDetails::name)
                .collect(Collectors.toSet());
    }

    /**
     * Leaves out the super users that this broker has as credentials. Apache RocketMQ stores the servers' credential as
     * such a user. A copy could not be changed or deleted, and its secret would outlive the credential.
     */
    public List<UserDetails> withoutOwnCredentials(List<UserDetails> users) {
        if (users.stream().noneMatch(user -> user.user().isSuper())) {
            return users;
        }
        Set<String> credentials = superCredentials(list());
        return users.stream()
                .filter(user -> !(user.user().isSuper() && credentials.contains(user.name())))
                .toList();
    }

    private List<UserDetails> read(boolean sealed) {
        List<UserDetails> all = new ArrayList<>();
        while (true) {
            String after = all.isEmpty() ? "" : all.getLast().name();
            Optional<List<UserDetails>> page = client.find(
                    address,
                    new ListUsers(after, sealed),
                    ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                    UserDetails::decodeAll);
            if (page.isEmpty()) {
                return readApache();
            }
            if (!all.addAll(page.get())) {
                return all;
            }
        }
    }

    private List<UserDetails> readApache() {
        Command users = client.call(
                address,
                UserRequest.of(UserRequest.Kind.LIST, ""),
                ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                ResponseCode.SYSTEM_ERROR);
        // Without a metadata provider, Apache RocketMQ responds with an error.
        if (users.code() != ResponseCode.SUCCESS) {
            return List.of();
        }
        Map<String, List<AclEntry>> entries =
                readApacheAcls().stream().collect(Collectors.toMap(Acl::user, Acl::entries, (first, second) -> first));
        return AdminClient.decode(address, users.body(), UserInfo::decodeAll).stream()
                .sorted(Comparator.comparing(UserInfo::name))
                .map(user -> new UserDetails(user, entries.getOrDefault(user.name(), List.of())))
                .toList();
    }

    /** A broker that only authenticates has no table of entries. Any other error must not pass for an empty table. */
    private List<Acl> readApacheAcls() {
        try {
            return client.read(address, new ListAcls("", ""), Acl::decodeAll);
        } catch (AdminException refused) {
            if (KnownRemarks.lacksAclTable(refused.getMessage())) {
                return List.of();
            }
            throw refused;
        }
    }

    /** Creates a user with its entries. A user that exists stays as it is. */
    public Added add(UserDetails details) {
        return add(new AddUser(details));
    }

    /** As the other {@code add}, but the request may replace a user that the broker's configuration has created. */
    public Added add(AddUser request) {
        UserDetails details = request.details();
        Command response = client.call(address, request, ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
        if (response.code() == ResponseCode.SUCCESS) {
            String exists = response.ext().get(AddUser.EXISTS);
            return exists == null ? Added.CREATED : exists.equals("same") ? Added.UNCHANGED : Added.DIFFERENT;
        }
        if (details.user().password() == null) {
            throw AdminException.rejected(address + " cannot decrypt the secrets of a Pharos broker; create user "
                    + details.name() + " there with 'pharos user create --secret-file'");
        }
        ByteBuffer existing = client.call(address, UserRequest.of(UserRequest.Kind.GET, details.name()))
                .body();
        if (existing.hasRemaining()) {
            return isSame(AdminClient.decode(address, existing, UserInfo::decode), details)
                    ? Added.UNCHANGED
                    : Added.DIFFERENT;
        }
        client.call(address, UserRequest.of(UserRequest.Kind.CREATE, details.user()));
        if (!details.entries().isEmpty()) {
            client.call(address, new PutAcl(false, new Acl(details.name(), details.entries())));
        }
        return Added.CREATED;
    }

    /** Only Apache RocketMQ shows passwords. */
    private boolean isSame(UserInfo existing, UserDetails wanted) {
        return Objects.equals(existing.password(), wanted.user().password())
                && existing.isSuper() == wanted.user().isSuper()
                && existing.isEnabled() == wanted.user().isEnabled()
                && readApacheAcls().stream()
                        .filter(acl -> acl.user().equals(wanted.name()))
                        .flatMap(acl -> acl.entries().stream())
                        .collect(Collectors.toSet())
                        .equals(Set.copyOf(wanted.entries()));
    }

    /** Gives an existing user this password, type, status and entries. Repeatable, but not atomic. */
    public void replace(UserDetails details) {
        client.call(address, UserRequest.of(UserRequest.Kind.UPDATE, details.user()));
        // Apache RocketMQ refuses to delete the entries of a user that has none.
        if (!entries(details.name()).isEmpty()) {
            client.call(address, new DeleteAcl(details.name(), AclEntry.Policy.CUSTOM, null));
        }
        List<AclEntry> entries =
                details.entries().stream().filter(AclEntry::isEffective).toList();
        if (!entries.isEmpty()) {
            client.call(address, new PutAcl(false, new Acl(details.name(), entries)));
        }
    }

    /** Makes a user equal to an {@linkplain #export exported} one, whether or not it exists. */
    public void overwrite(UserDetails details) {
        if (add(new AddUser(details, true, true)) == Added.DIFFERENT) {
            // Apache RocketMQ replaces no user in one request.
            replace(details);
        }
    }

    public void delete(String name) {
        client.call(address, UserRequest.of(UserRequest.Kind.DELETE, name));
    }

    /** Throws if the user does not exist. */
    public List<AclEntry> entries(String user) {
        return client.read(
                address,
                new GetAcl(user),
                body -> body.hasRemaining() ? Acl.decode(body).entries() : List.of());
    }
}
