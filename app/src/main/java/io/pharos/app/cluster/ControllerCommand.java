package io.pharos.app.cluster;

import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.app.cli.DestructiveCommand;
import io.pharos.protocol.route.Names;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that the controller of a broker group carries out. */
abstract class ControllerCommand extends DestructiveCommand {
    @Parameters(index = "0", paramLabel = "BROKER", description = "The group's brokerName.")
    String broker = "";

    @Option(
            names = "--controller",
            paramLabel = "ADDRESSES",
            description = "Controllers: HOST:PORT, separated by ';' or ','. Default: the group's controllerAddr.")
    @Nullable
    String controllers;

    final List<String> controllerAddresses(ControllerAdmin admin) {
        if (controllers == null) {
            return admin.controllersOf(broker);
        }
        List<String> addresses = ControllerAdmin.addresses(controllers);
        if (addresses.isEmpty() || addresses.stream().anyMatch(address -> Names.addressProblem(address) != null)) {
            throw usage("--controller must be HOST:PORT of one controller, or of several separated by ';'");
        }
        return addresses;
    }
}
