package io.pharos.app.access;

import io.pharos.admin.internal.access.BrokerUsers;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.app.cli.ClientCommand;
import io.pharos.broker.state.access.SealedSecrets;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.internal.access.UserDetails;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos acl export}. */
@Command(
        name = "export",
        description = "Writes a broker's users with their secrets and rights to a file, for 'pharos acl import'.",
        footer = "Pharos reveals secrets only to the servers' own credential.")
final class AclExportCommand extends ClientCommand {
    @Parameters(paramLabel = "FILE", description = "It is replaced, and only its owner can read it.")
    private Path file = Path.of("");

    @Option(names = "--broker", required = true, paramLabel = "BROKER", description = "The broker group's name.")
    private String broker = "";

    @Override
    protected int run() throws IOException {
        Credential signer = connection().credential();
        if (signer == null) {
            throw usage("give --credentials of a super user");
        }
        List<UserDetails> users = new ArrayList<>();
        for (UserDetails user : BrokerUsers.of(members().broker(broker)).export()) {
            users.add(
                    SealedSecrets.open(user, signer)
                            .orElseThrow(
                                    () -> AdminException.rejected(
                                            "the secret of " + user.name()
                                                    + " is encrypted for the servers; sign with their credentialsFile or innerClientAuthenticationCredentials")));
        }
        if (users.isEmpty()) {
            return fail(broker + " has no users; ACL 1.0 accounts stay in their plain_acl.yml");
        }
        write(UserDetails.encodeAll(users));
        return output().outcomes(List.of(new Outcome(broker, true, users.size() + " users written to " + file)));
    }

    /** A temporary file is private from its creation. */
    private void write(byte[] content) throws IOException {
        Path temporary = Files.createTempFile(file.toAbsolutePath().resolveSibling("."), "users", ".tmp");
        try {
            Files.move(Files.write(temporary, content), file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
