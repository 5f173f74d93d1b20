package io.pharos.app.internal.cluster;

import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.app.internal.cli.DestructiveCommand;
import io.pharos.protocol.route.Names;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos broker elect}. */
@Command(
        name = "elect",
        description = "Moves the master role of a broker group in controller mode to another replica.",
        footer = "The master holds sends during the change and then relays them, so none fails.")
public final class ElectCommand extends DestructiveCommand {
    @Parameters(paramLabel = "BROKER", description = "The group's brokerName.")
    private String broker = "";

    @Option(
            names = "--replica",
            paramLabel = "ID",
            description = "The new master, as 'pharos cluster' lists it. Default: another replica that is in sync.")
    private @Nullable Long replica;

    @Option(
            names = "--force",
            description = "Also elects a replica that is not in sync. The messages that it lacks are lost.")
    private boolean force;

    @Option(
            names = "--controller",
            paramLabel = "ADDRESSES",
            description = "Controllers: HOST:PORT, separated by ';' or ','. Default: the group's controllerAddr.")
    private @Nullable String controllers;

    @Override
    protected int run() throws IOException, InterruptedException {
        if (replica != null && replica < 1) {
            throw usage("--replica must be 1 or more; 'pharos cluster' lists the ids");
        }
        if (force && replica == null) {
            throw usage("--force needs --replica; 'pharos cluster' lists the ids");
        }
        ControllerAdmin admin = new ControllerAdmin(admin());
        List<String> addresses = controllers == null ? admin.controllersOf(broker) : given(controllers);
        if (force) {
            confirm("elect replica " + replica + " of " + broker + " and lose the messages that it lacks");
        }
        ControllerAdmin.Elected elected = admin.elect(addresses, broker, replica, force);
        if (controllers == null && !admin.awaitRoute(elected)) {
            output().notice("the name servers do not list the new master yet; check 'pharos cluster'");
        }
        if (output().isJson()) {
            output().json(Map.of("elected", elected));
        } else {
            output().line("Replica " + elected.masterId() + " at " + elected.address() + " is the master of " + broker
                    + " in epoch " + elected.epoch() + ".");
        }
        return DONE;
    }

    private List<String> given(String list) {
        List<String> addresses = ControllerAdmin.addresses(list);
        if (addresses.isEmpty() || addresses.stream().anyMatch(address -> Names.addressProblem(address) != null)) {
            throw usage("--controller must be HOST:PORT of one controller, or of several separated by ';'");
        }
        return addresses;
    }
}
