package io.pharos.broker.state.access;

import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.remoting.Connection;
import io.pharos.remoting.access.AddressList;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The accounts of ACL 1.0 files, as users whose entries have the same meaning. Immutable.
 *
 * @param everybody the global address list; null if it is empty
 * @param addresses the lists of single accounts, by access key
 * @param warnings what is in the files and has no effect, a sentence each
 */
public record PlainAcl(
        List<UserDetails> users,
        @Nullable AddressList everybody,
        Map<String, AddressList> addresses,
        List<String> warnings) {
    /**
     * Reads files. Of two accounts with one access key, the first counts.
     *
     * @throws IOException with the file, the line and the cause, and never with a secret
     */
    public static PlainAcl read(List<Path> files) throws IOException {
        PlainAclParser parser = new PlainAclParser();
        for (Path file : files) {
            parser.add(file);
        }
        return parser.result();
    }

    public boolean hasAddressLists() {
        return everybody != null || !addresses.isEmpty();
    }

    /** Whether an address list admits a caller that claims an access key, or none. */
    public boolean bypasses(@Nullable String accessKey, Connection connection) {
        AddressList own = accessKey == null ? null : addresses.get(accessKey);
        return (everybody != null && connection.comesFrom(everybody)) || (own != null && connection.comesFrom(own));
    }
}
