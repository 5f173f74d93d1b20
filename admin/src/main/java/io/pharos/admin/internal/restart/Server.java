package io.pharos.admin.internal.restart;

import java.util.Locale;

/**
 * One server process.
 *
 * @param group its {@code brokerName}; empty for a name server
 * @param address as it is registered
 */
public record Server(Role role, String group, String address) {
    /** What a server does. */
    public enum Role {
        /** It may also run a controller. */
        NAMESERVER,
        SLAVE,
        MASTER,
        /** A broker without replicas. */
        BROKER;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public String host() {
        return Addresses.host(address);
    }

    public String port() {
        return Addresses.port(address);
    }

    /** Of the servers with the same scope, only one may stop at a time. */
    String scope() {
        return role == Role.NAMESERVER ? "nameservers" : "group:" + group;
    }

    @Override
    public String toString() {
        return switch (role) {
            case NAMESERVER -> "name server " + address;
            case BROKER -> "broker " + group + " at " + address;
            case SLAVE, MASTER -> role.label() + " " + address + " of " + group;
        };
    }
}
