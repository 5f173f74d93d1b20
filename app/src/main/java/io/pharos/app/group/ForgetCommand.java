package io.pharos.app.group;

import io.pharos.admin.internal.cluster.GroupTopic;
import io.pharos.admin.internal.group.TopicForgetting;
import io.pharos.app.cli.RepairCommand;
import io.pharos.app.cli.ScopeOptions;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos group forget}. */
@Command(name = "forget", description = "Removes a group's offsets in a topic that it no longer consumes.")
final class ForgetCommand extends RepairCommand {
    @Parameters(paramLabel = "GROUP", description = "The consumer group.")
    private String group = "";

    @Option(
            names = {"-t", "--topic"},
            required = true,
            paramLabel = "TOPIC",
            description = "The topic.")
    private String topic = "";

    @Mixin
    private ScopeOptions scope = new ScopeOptions();

    @Override
    protected int run() throws IOException {
        TopicForgetting forgetting = new TopicForgetting(admin(), scope.get(), new GroupTopic(group, topic));
        return repair(
                forgetting,
                "The group gives up " + forgetting.messages()
                        + " unconsumed messages. If it subscribes again, it starts as a new group does.",
                "make group " + group + " forget topic " + topic);
    }
}
