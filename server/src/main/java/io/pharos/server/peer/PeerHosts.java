package io.pharos.server.peer;

import io.pharos.remoting.access.AddressList;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The addresses that connections of known servers may come from. Lookups block. */
public final class PeerHosts {
    private static final Logger LOG = LoggerFactory.getLogger(PeerHosts.class);

    private PeerHosts() {}

    /** Resolves {@code host:port} addresses. A server on this machine may also connect from loopback. */
    public static AddressList of(Collection<String> servers) {
        List<String> entries = new ArrayList<>();
        for (String server : servers) {
            try {
                for (InetAddress host :
                        InetAddress.getAllByName(server.substring(0, Math.max(0, server.lastIndexOf(':'))))) {
                    entries.add(host.getHostAddress().replaceFirst("%.*", ""));
                    if (isLocal(host)) {
                        entries.add("127.0.0.1;::1");
                    }
                }
            } catch (UnknownHostException unknown) {
                LOG.debug("host of a peer not found address=[{}]", server, unknown);
            }
        }
        return AddressList.parse(String.join(";", entries));
    }

    /** Whether a list has an address. Loopback stands for all addresses of this machine's interfaces. */
    public static boolean contains(AddressList list, InetAddress host) {
        return list.contains(host)
                || (!host.isLoopbackAddress() && isLocal(host) && list.contains(InetAddress.getLoopbackAddress()));
    }

    private static boolean isLocal(InetAddress host) {
        try {
            return host.isLoopbackAddress() || NetworkInterface.getByInetAddress(host) != null;
        } catch (SocketException unknown) {
            return false;
        }
    }
}
