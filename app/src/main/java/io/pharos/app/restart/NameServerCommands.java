package io.pharos.app.restart;

import io.pharos.admin.internal.restart.Addresses;
import io.pharos.admin.internal.restart.NameServerChanges;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The verbs of {@code pharos nameserver}. */
public final class NameServerCommands {
    private static final String KEY = "namesrvAddr";

    private NameServerCommands() {}

    /** {@code pharos nameserver add}. */
    @Command(name = "add", description = "Makes all brokers register with another name server.")
    public static final class Add extends MembershipCommand {
        @Parameters(paramLabel = "ADDRESS", description = "HOST:PORT of the new name server.")
        private String address = "";

        @Override
        protected int run() throws InterruptedException {
            return done(KEY, String.join(";", new NameServerChanges(admin(), waiter()).add(address)));
        }
    }

    /** {@code pharos nameserver replace}. */
    @Command(name = "replace", description = "Adds a name server, and then removes another one.")
    public static final class Replace extends MembershipCommand {
        @Parameters(index = "0", paramLabel = "OLD", description = "HOST:PORT of the name server to remove.")
        private String old = "";

        @Parameters(index = "1", paramLabel = "NEW", description = "HOST:PORT of the new name server.")
        private String address = "";

        @Override
        protected int run() throws InterruptedException {
            Addresses.check(old);
            if (Addresses.find(List.of(old), address).isPresent()) {
                throw usage("OLD and NEW are the same name server; use 'add'");
            }
            NameServerChanges changes = new NameServerChanges(admin(), waiter());
            changes.add(address);
            return done(KEY, String.join(";", changes.remove(old)));
        }
    }

    /** {@code pharos nameserver remove}. */
    @Command(
            name = "remove",
            description = "Makes all brokers unregister from a name server.",
            footer = "Stop it afterwards, so that its clients move to another one.")
    public static final class Remove extends MembershipCommand {
        @Parameters(paramLabel = "ADDRESS", description = "HOST:PORT of the name server.")
        private String address = "";

        @Override
        protected int run() {
            return done(KEY, String.join(";", new NameServerChanges(admin(), waiter()).remove(address)));
        }
    }
}
