package io.pharos.simulation.scenario;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Applications whose listeners fail, hang and die, on brokers that fail over and whose disks fail. */
final class DeliveryScenario {
    private static final List<String> CONSUMERS =
            List.of("plain", "popping", "keys", "fifo", "http", "orderly", "apache-plain", "apache-orderly");

    private final Script script;
    private final Crashes crashes;
    private final boolean hasSlowDisks;
    private final List<String> consumers = new ArrayList<>();

    /** The producer of transactions; null for none. */
    private String transactions;

    DeliveryScenario(Script script) {
        this.script = script;
        crashes = new Crashes(script);
        hasSlowDisks = script.chance(50);
    }

    void write() {
        cluster();
        clients();
        for (int episodes = script.between(2, 4); episodes > 0; episodes--) {
            if (script.chance(40)) {
                crashes.inQuickSuccession();
            } else {
                episode();
            }
        }
    }

    private void cluster() {
        String options = script.chance(60) ? "sync" : "";
        script.addGroup("a", 65, 50, options);
        if (script.chance(40)) {
            script.groups.remove("b");
        } else {
            script.addGroup("b", 0, 40, options);
        }
        script.nameServers = script.chance(script.elected.isEmpty() ? 20 : 60) ? 3 : 1;
        script.add("nameservers %d", script.nameServers);
        script.groups.forEach(group -> crashes.prepareStore(group, options.equals("sync"), hasSlowDisks));
    }

    private void clients() {
        if (script.chance(30)) {
            script.run("topic update orders --dedup 30m");
        }
        List<String> groups = Stream.concat(
                        Stream.of(script.oneOf(CONSUMERS), script.oneOf(List.of("popping", "keys", "fifo", "plain"))),
                        CONSUMERS.stream().filter(name -> script.chance(8)))
                // An ordered listener pops one message at a time, so it cannot keep up if each pop waits for a slow
                // flush.
                .map(name -> hasSlowDisks && name.equals("fifo") ? "keys" : name)
                .distinct()
                .toList();
        for (String group : groups) {
            script.add("start %s %s", group, script.chance(70) ? "failing" : "");
            consumers.add(group);
        }
        script.add("start %s", script.oneOf(List.of("keyed", "keyed", "keyed", "http-keyed")));
        script.startSome(25, "keyless", "http-keyless", "apache-sync");
        if (script.chance(60)) {
            transactions = script.oneOf(List.of("transactions", "apache-transactions"));
            script.add("start %s", transactions);
        }
        for (String group : groups) {
            if (script.chance(40)) {
                script.pause(1, 10);
                script.add("start %s-2", group);
                consumers.add(group + "-2");
            }
        }
        script.pause(15, 30);
    }

    private void episode() {
        String group = script.chance(70) ? "a" : script.oneOf(script.groups);
        int kind = script.between(0, 99);
        if (kind < 20 && (script.elected.contains(group) || script.slaved.contains(group))) {
            crashes.ofAllReplicas(group);
        } else if (kind < 55) {
            if (script.chance(30)) {
                applicationFails();
                script.pause(0, 10);
            }
            if (script.elected.contains(group)) {
                failover(group);
            } else {
                serverFails(group);
            }
        } else if (kind < 64) {
            script.add("powercut %d", script.between(0, 10));
            script.pause(30, 70);
        } else if (kind < 78) {
            backlogInOutage(group);
        } else if (kind < 90) {
            applicationFails();
            script.pause(20, 90);
        } else {
            plannedChange(group);
        }
    }

    private void applicationFails() {
        String consumer = script.oneOf(consumers);
        int kind = script.between(0, 99);
        if (kind < 25 && transactions != null) {
            script.add("crash %s %d", transactions, script.between(2, 50));
        } else if (kind < 85) {
            script.add("%s %s %d", kind < 65 ? "crash" : "hang", consumer, script.between(2, 120));
        } else {
            script.add("stop %s", consumer);
            script.pause(1, 20);
            script.add("start %s", consumer);
        }
    }

    /** A replica that lags, or a master that has lost its slaves, has another log than the next master. */
    private void failover(String group) {
        int seconds = script.between(5, 80);
        int kind = script.between(0, 99);
        if (kind < 15) {
            script.add("cut %s-master %d %s", group, seconds, group);
        } else if (kind < 30) {
            // The replica that returns first is the one that lacks messages.
            script.add("kill %s-slave 12", group);
            script.pause(6, 10);
            script.add("kill %s %d", group, seconds);
        } else {
            if (kind < 65) {
                String verb = script.oneOf(List.of("kill", "freeze", "isolate", "slow", "unplug"));
                script.add("%s %s-slave %d", verb, group, script.between(4, 20));
                script.pause(1, 15);
            }
            String verb = script.oneOf(List.of("kill", "kill", "unplug", "freeze", "isolate", "break", "fill", "wipe"));
            // With a slave that is behind, a lost disk would leave the only copy to a forced election.
            fail(verb.equals("wipe") && kind < 65 ? "kill" : verb, group + "-master", seconds);
        }
        if (script.chance(25)) {
            script.pause(3, 20);
            script.add("kill %s-master %d", group, script.between(3, 30));
        }
        script.pause(seconds + 10, seconds + 40);
    }

    private void serverFails(String group) {
        int seconds = script.between(3, 60);
        String verb = script.oneOf(List.of("kill", "kill", "unplug", "unplug", "break", "fill", "freeze", "reset"));
        fail(verb, script.serversOf(group), seconds);
        script.pause(seconds + 5, seconds + 40);
    }

    private void fail(String verb, String target, int seconds) {
        script.add("%s %s %d %s", verb, target, seconds, verb.equals("fill") ? "all" : "");
    }

    /** Only a backlog shows whether consumers go on while sends cannot. */
    private void backlogInOutage(String group) {
        consumers.forEach(name -> script.add("stop %s", name));
        script.pause(20, 40);
        if (script.slaved.contains(group) && script.chance(50)) {
            script.add("kill %s-1 110", group);
        } else {
            script.add("fill %s 110 all", group);
        }
        script.pause(5, 20);
        consumers.forEach(name -> script.add("start %s", name));
        script.pause(120, 140);
    }

    private void plannedChange(String group) {
        if (script.elected.contains(group) && script.chance(70)) {
            script.run("broker elect " + group + " --yes");
        } else if (script.groups.size() > 1) {
            script.run("drain " + group + " --yes --deadline 3m");
            script.pause(5, 20);
            script.run("undrain " + group + " --yes");
        }
        script.pause(10, 40);
    }
}
