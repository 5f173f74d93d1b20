package io.pharos.simulation.cluster;

import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.remoting.protocol.route.BrokerData;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;

/**
 * One command of Apache RocketMQ's {@code mqadmin}, sent by that tool's own client. The option {@code -b} names a broker group,
 * also where the tool takes an address. Without it, {@code updateTopic} changes all groups.
 */
final class MqAdmin {
    private final DefaultMQAdminExt admin =
            new DefaultMQAdminExt(new AclClientRPCHook(new SessionCredentials("root", "root-secret")));
    private final Site site;
    private final List<String> words;
    private final PrintWriter terminal;

    MqAdmin(Site site, String line, PrintWriter terminal) {
        this.site = site;
        this.terminal = terminal;
        words = List.of(line.split(" ", -1));
    }

    /** Returns the exit code. */
    int run() {
        admin.setNamesrvAddr(site.cluster.namesrvAddr());
        admin.setClientIP(site.operator.address().getHostAddress());
        ApacheInstances.nameAnew(admin, "mqadmin");
        try {
            admin.start();
            execute();
            return 0;
        } catch (Exception failure) {
            terminal.println(failure);
            return 1;
        } finally {
            admin.shutdown();
        }
    }

    private void execute() throws Exception {
        switch (words.get(1)) {
            case "wipeWritePerm" -> {
                for (String nameServer : site.cluster.nameServerAddresses()) {
                    admin.wipeWritePermOfBroker(nameServer, option("-b"));
                }
            }
            case "addWritePerm" -> {
                for (String nameServer : site.cluster.nameServerAddresses()) {
                    admin.addWritePermOfBroker(nameServer, option("-b"));
                }
            }
            case "updateTopic" -> updateTopic();
            case "updateBrokerConfig" -> {
                Properties change = new Properties();
                change.setProperty(option("-k"), option("-v"));
                for (String address : groups().get(0).getBrokerAddrs().values()) {
                    admin.updateBrokerConfig(address, change);
                }
            }
            default -> throw new IllegalArgumentException("mqadmin " + words.get(1) + " is not simulated");
        }
    }

    private void updateTopic() throws Exception {
        TopicConfig topic =
                new TopicConfig(option("-t"), Integer.parseInt(option("-r")), Integer.parseInt(option("-w")));
        for (BrokerData group : groups()) {
            String master = group.getBrokerAddrs().get(0L);
            if (master != null) {
                admin.createAndUpdateTopicConfig(master, topic);
            }
        }
    }

    private List<BrokerData> groups() throws Exception {
        Map<String, BrokerData> groups =
                new TreeMap<>(admin.examineBrokerClusterInfo().getBrokerAddrTable());
        if (words.contains("-b") && !groups.containsKey(option("-b"))) {
            throw new IllegalStateException("broker group " + option("-b") + " is not registered");
        }
        return words.contains("-b") ? List.of(groups.get(option("-b"))) : List.copyOf(groups.values());
    }

    private String option(String name) {
        return words.get(words.indexOf(name) + 1);
    }
}
