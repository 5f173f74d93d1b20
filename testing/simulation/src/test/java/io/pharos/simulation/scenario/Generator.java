package io.pharos.simulation.scenario;

import java.util.ArrayList;
import java.util.List;

/**
 * Makes a scenario from a seed. It has one subject and only some of the clients, which makes it short and each of its
 * combinations likelier. Its episodes put a failure after a change, inside one, or around several.
 */
public final class Generator {
    /** Consecutive seeds take these in turn, so that a short search has each subject too. */
    private static final List<String> SUBJECTS = List.of(
            "crashes", "order", "delivery", "catalog", "crashes", "lifetime", "delivery", "order", "crashes", "timers");

    private static final List<String> ORDERED_CONSUMERS = List.of("keys", "orderly", "polling", "apache-orderly");
    private static final String RESTART = "restart --wait 3m";

    /** A frozen broker counts as down once its registration has expired. */
    private static final int EXPIRY_SECONDS = 125;

    private final Script script;
    private final List<String> consumers = new ArrayList<>();
    private final List<String> reversals = new ArrayList<>();
    private final boolean isAboutOrder;
    private boolean hasNamedKeys;

    /** Whether only {@code mqadmin} changes the queues, so that no command of Pharos gives the topic slots. */
    private boolean usesOnlyMqAdmin;

    /** The start of another instance of a producer that follows routes, with a place for its number. Null without such a producer. */
    private String follower;

    private int instances = 1;
    private int queues = 4;
    private int revoked;

    private Generator(Script script, boolean isAboutOrder) {
        this.script = script;
        this.isAboutOrder = isAboutOrder;
    }

    public static Scenario generate(long seed) {
        Script script = new Script(seed);
        String subject = System.getProperty("subject", SUBJECTS.get(Math.floorMod(seed, SUBJECTS.size())));
        switch (subject) {
            case "order", "catalog" -> new Generator(script, subject.equals("order")).write();
            case "delivery" -> new DeliveryScenario(script).write();
            case "crashes" -> new CrashScenario(script).write();
            case "lifetime" -> new LifetimeScenario(script).write();
            case "timers" -> new TimerScenario(script).write();
            default ->
                throw new IllegalArgumentException(
                        "the subject must be order, catalog, delivery, crashes, lifetime or timers: " + subject);
        }
        return script.scenario();
    }

    private void write() {
        cluster();
        clients();
        for (int episodes = script.between(2, 4); episodes > 0; episodes--) {
            episode();
        }
    }

    private void cluster() {
        script.nameServers = script.chance(isAboutOrder ? 60 : 40) ? 3 : 1;
        script.add("nameservers %d", script.nameServers);
        int slavedPercent = isAboutOrder ? 0 : 40;
        script.addGroup("a", 32, slavedPercent, "");
        script.addGroup("b", script.elected.isEmpty() ? 0 : 25, slavedPercent, "");
        script.addGroup("c", script.elected.isEmpty() ? 0 : 15, slavedPercent / 2, "spare");
    }

    private void clients() {
        if (isAboutOrder) {
            consumers.add(script.chance(15) ? "polling" : script.oneOf(List.of("keys", "orderly")));
            ORDERED_CONSUMERS.stream()
                    .filter(name -> !consumers.contains(name) && script.chance(20))
                    .forEach(consumers::add);
            consumers.forEach(name -> script.add("start %s", name));
            usesOnlyMqAdmin = script.chance(20);
            keyedProducers();
            if (script.chance(40)) {
                script.add("start %s", script.oneOf(List.of("plain", "apache-plain")));
                script.startSome(50, "keyless");
                // Each of these is one more process that follows routes.
                script.startSome(30, "apache-sync", "apache-async", "apache-oneway", "apache-archive");
            }
        } else {
            script.add("run topic update archive --queues 16 --broker %s", script.oneOf(script.groups));
            script.add("start archive");
            script.add("start scratch");
            script.add("start probe");
            script.startSome(30, "keyless", "plain");
        }
        script.pause(15, 40);
    }

    private void keyedProducers() {
        hasNamedKeys = script.chance(60);
        if (hasNamedKeys) {
            script.add("start keyed");
            script.startSome(25, "keyed-2 shared");
        }
        if (hasNamedKeys && script.chance(35)) {
            return;
        }
        String program = script.oneOf(List.of("apache-keyed", "apache-keyed", "go-keyed", "proxy-keyed"));
        int more = script.chance(50) ? 0 : script.oneOf(List.of(1, 1, 1, 2, 4));
        boolean isShared = script.chance(55);
        follower = "start " + program + "-%d" + (isShared ? " shared" : "");
        if (!isShared && script.chance(50)) {
            script.run("topic update orders --attribute order.gather=always");
            script.startSome(25, "apache-keyed", "go-keyed", "proxy-keyed");
        } else if (script.chance(10)) {
            script.run("topic update orders --attribute order.gather=never");
        }
        script.add("start %s", program);
        for (; more > 0; more--) {
            // Each instance refreshes its route at its own time.
            script.pause(3, 20);
            script.add(follower, ++instances);
        }
    }

    private void episode() {
        int kind = script.between(0, 99);
        if (isAboutOrder && reversals.isEmpty() && script.chance(usesOnlyMqAdmin ? 35 : 10)) {
            maintenance();
        } else if (isAboutOrder && script.chance(15)) {
            script.run(change());
            script.pause(40, 90);
        } else if (!isAboutOrder && script.chance(15)) {
            failureOfSite();
        } else if (kind < (isAboutOrder ? 35 : 10)) {
            outageAfterChange();
        } else if (kind < (isAboutOrder ? 60 : 35)) {
            mishapInChange();
        } else if (kind < (isAboutOrder ? 67 : 90)) {
            changesInOutage();
        } else if (isAboutOrder && kind < 93) {
            backlog();
        } else {
            script.add("spawn %s", change());
            script.run(change());
            script.pause(5, 45);
        }
        if (!isAboutOrder && script.chance(15)) {
            stagingCopy();
        }
        if (follower != null && script.chance(8)) {
            script.add(follower, ++instances);
            script.pause(0, 20);
        }
        if (script.chance(20)) {
            script.run("doctor");
        }
    }

    /** Apache RocketMQ's runbook: stop the writes of a group, wait for the producers' routes, and stop its brokers. */
    private void maintenance() {
        String group = script.oneOf(script.groups);
        String newcomer = script.oneOf(ORDERED_CONSUMERS);
        boolean startsNewcomer = !consumers.contains(newcomer) && script.chance(50);
        int seconds = startsNewcomer ? 220 : script.between(70, 130);
        script.run(stopWritesByMqAdmin(group));
        script.pause(31, 60);
        script.add("kill %s %d", group, seconds);
        if (startsNewcomer) {
            consumers.add(newcomer);
            script.add("start %s", newcomer);
        }
        script.pause(seconds + 15, seconds + 45);
        script.run(reversals.remove(0));
        script.pause(10, 60);
    }

    private String stopWritesByMqAdmin(String group) {
        return stopWrites(
                script.chance(65)
                        ? "mqadmin wipeWritePerm -b %s"
                        : "mqadmin updateBrokerConfig -b %s -k brokerPermission -v 4",
                group,
                "");
    }

    private String stopWrites(String command, String group, String options) {
        reversals.add(Step.WRITE_STOPS.get(command).formatted(group) + options);
        return command.formatted(group) + options;
    }

    /** The cluster moves to new machines, or one group does not return after a power cut. */
    private void failureOfSite() {
        if (script.nameServers == 1 && script.elected.isEmpty() && script.chance(script.slaved.isEmpty() ? 20 : 70)) {
            script.add("relocate %d", script.between(0, 20));
            script.pause(20, 40);
            return;
        }
        for (int number = 1; number <= script.nameServers; number++) {
            script.add("kill nameserver%d 5", number);
        }
        script.add("kill %s 100", script.oneOf(script.groups));
        script.pause(25, 60);
        script.run(change());
        script.pause(60, 80);
    }

    private void stagingCopy() {
        String group = script.oneOf(script.groups);
        if (script.chance(40)) {
            script.add("kill %s %d", group, script.between(30, 70));
        }
        script.add(
                "staging %s %d",
                script.slaved.contains(group) || script.elected.contains(group) ? group + "-2" : group,
                script.between(10, 40));
        script.pause(10, 70);
    }

    private void outageAfterChange() {
        boolean isQuiet = hasNamedKeys && script.chance(50);
        if (isQuiet) {
            script.add("stop keyed");
        }
        script.run(change());
        script.pause(isQuiet ? 50 : 0, 80);
        int seconds = script.between(isQuiet ? 110 : 20, 150);
        script.add("%s", outage(seconds));
        if (isQuiet) {
            script.add("start keyed");
        }
        script.pause(seconds / 2, seconds);
        if (script.chance(30)) {
            script.run("doctor");
        }
        script.pause(seconds / 2, seconds / 2 + 20);
    }

    private void mishapInChange() {
        String command = canRestart() && script.chance(50) ? RESTART : change();
        if (command.contains(";") && script.chance(70)) {
            mishapInDeletion(command.split(";", -1));
            return;
        }
        String moment = moment(command);
        boolean isInterrupted = script.chance(command.endsWith(RESTART) ? 80 : 50);
        script.add("at %s %s", moment, isInterrupted ? "interrupt" : outage(script.between(3, 60)));
        script.run(command);
        // A restart has many steps, so it is worth interrupting again.
        for (int again = isInterrupted && command.endsWith(RESTART) ? 3 : 0; again > 0; again--) {
            script.add("at %s interrupt", moment(command));
            script.add("retry");
        }
        script.pause(0, 70);
        if (script.chance(80)) {
            script.add("retry");
        }
        script.pause(5, 45);
    }

    /** The operator repeats the deletion, and then creates the name for its next owner. */
    private void mishapInDeletion(String... commands) {
        int seconds = script.between(3, 40);
        script.add(
                "at %s %s",
                script.chance(60) ? "1 topic" : moment(commands[0]), script.chance(30) ? "interrupt" : outage(seconds));
        script.run(commands[0]);
        script.pause(seconds, seconds + 30);
        script.add("retry");
        script.run(commands[1]);
        script.pause(5, 45);
    }

    /** Most requests of a long command only poll, so most mishaps follow one that has changed something. */
    private String moment(String command) {
        if (command.endsWith(RESTART)) {
            return script.chance(70) ? script.between(1, 10) + " fence" : script.between(1, 4) + " slots";
        }
        if (isAboutOrder && script.chance(50)) {
            return script.between(1, 3) + " slots";
        }
        return script.between(3, isAboutOrder ? 120 : 25) + " request";
    }

    private void changesInOutage() {
        int seconds = script.between(60, 120);
        String group = script.oneOf(script.groups);
        int kind = script.between(0, 99);
        if (kind < 25) {
            script.add("freeze %s %d", group, EXPIRY_SECONDS + seconds);
            script.add("wait %d", EXPIRY_SECONDS);
        } else {
            script.add(
                    "%s",
                    kind < 80
                            ? "kill " + (script.slaved.contains(group) ? script.serversOf(group) : group) + " "
                                    + seconds
                            : outage(seconds));
        }
        script.pause(1, 35);
        // Without the state of its only controller, a group that is down needs a forced election.
        if (script.chance(script.nameServers > 1 ? 10 : script.elected.isEmpty() ? 25 : 0)) {
            script.add("wipe %s %d", script.nameServer(), script.between(1, 5));
            script.pause(8, 15);
        }
        for (int changes = script.between(1, 3); changes > 0; changes--) {
            script.run(change());
            script.pause(0, 5);
        }
        if (script.chance(20)) {
            script.add("powercut %d", script.between(5, 30));
        } else if (script.chance(45)) {
            // The group returns while those that have the changes are down.
            script.groups.stream()
                    .filter(other -> !other.equals(group))
                    .forEach(other -> script.add("kill %s %d", other, seconds + 20));
            if (!isAboutOrder && script.groups.size() == 2 && script.chance(40)) {
                script.pause(2, seconds + 15);
                script.run(
                        script.chance(50)
                                ? "broker remove " + script.groups.get(1 - script.groups.indexOf(group)) + " --yes"
                                : change());
            }
        }
        script.pause(seconds, seconds + 20);
    }

    /** Only a consumer that lags can take a key's messages in the wrong order. */
    private void backlog() {
        String consumer = script.oneOf(consumers);
        String group = script.oneOf(script.groups);
        boolean isReplay = script.chance(60);
        if (!isReplay) {
            script.add("stop %s", consumer);
            script.pause(10, 30);
        }
        if (isReplay && reversals.isEmpty() && !usesOnlyMqAdmin && script.chance(70)) {
            // There and back again.
            script.run(drain(group));
            script.pause(5, 20);
            script.run(reversals.remove(0));
        } else {
            script.run(change());
        }
        script.pause(15, 60);
        script.add("%s %s", isReplay ? "replay" : "start", consumer);
        if (script.chance(70)) {
            script.add(
                    "%s %s %d",
                    script.oneOf(List.of("freeze", "freeze", "slow", "isolate")), group, script.between(10, 30));
        }
        script.pause(20, 60);
    }

    private String outage(int seconds) {
        if (script.chance(15)) {
            return script.oneOf(List.of("kill", "freeze", "isolate")) + " " + script.nameServer() + " " + seconds;
        }
        String group = script.oneOf(script.groups);
        String target = script.serversOf(group);
        String verb = script.oneOf(List.of(
                "kill", "kill", "kill", "kill", "kill", "freeze", "freeze", "fill", "isolate", "cut", "slow", "reset",
                "copy", "restore"));
        if (verb.equals("restore")) {
            script.add("snapshot %s", target);
            script.pause(5, 30);
        }
        String other = script.chance(50) ? script.nameServer() : script.oneOf(script.groups);
        return verb + " " + target + " " + seconds + (verb.equals("cut") ? " " + other : "");
    }

    /** Several commands are separated by semicolons. */
    private String change() {
        if (!reversals.isEmpty() && script.chance(65)) {
            return reversals.remove(0);
        }
        if (usesOnlyMqAdmin || (isAboutOrder && script.chance(15))) {
            return changeByMqAdmin();
        }
        if (!script.groups.contains("c") && script.chance(isAboutOrder ? 20 : 5)) {
            script.groups.add("c");
            return "broker add c --yes";
        }
        return isAboutOrder ? moveOfKeys() : changeOfCatalog();
    }

    private String changeByMqAdmin() {
        if (reversals.isEmpty() && script.chance(50)) {
            return stopWritesByMqAdmin(script.oneOf(script.groups));
        }
        boolean hasFewerWriteQueues = script.chance(25);
        queues += hasFewerWriteQueues ? 0 : script.between(1, 4);
        return "mqadmin updateTopic -t orders -r " + queues + " -w "
                + (hasFewerWriteQueues ? script.between(1, 4) : queues);
    }

    private String moveOfKeys() {
        int kind = script.between(0, 99);
        String group = script.oneOf(script.groups);
        if (kind < 30 && reversals.isEmpty()) {
            return drain(group);
        } else if (kind < 40 && reversals.isEmpty()) {
            if (script.chance(30)) {
                return stopWrites("config set brokerPermission=4 --broker %s", group, " --yes");
            }
            reversals.add("fence lift " + group);
            return "fence set " + group + " --yes";
        } else if (kind < 50 && canRestart()) {
            return RESTART;
        } else if (kind < 65 && !script.elected.isEmpty()) {
            return "broker elect " + script.oneOf(script.elected) + " --yes";
        } else if (kind < 72 && reversals.isEmpty()) {
            return "fence set " + group + " --for " + script.between(20, 150) + "s --yes";
        } else if (kind < 82) {
            return "topic update orders --write-queues " + script.between(1, 4) + " --yes";
        }
        queues += script.between(1, 4);
        return "topic update orders --queues " + queues;
    }

    private String drain(String group) {
        reversals.add("undrain " + group + " --yes");
        return "drain " + group + " --yes --deadline 3m";
    }

    private boolean canRestart() {
        return isAboutOrder && !usesOnlyMqAdmin && script.nameServers == 3 && reversals.isEmpty();
    }

    private String changeOfCatalog() {
        int kind = script.between(0, 99);
        if (kind < 45) {
            String user = Names.REVOCABLE_USERS.get(revoked++ % Names.REVOCABLE_USERS.size());
            return script.oneOf(
                            List.of("user delete %s --yes", "user update %s --disable", "acl revoke %s Topic:probe"))
                    .formatted(user);
        } else if (kind < 72) {
            return "topic delete scratch --yes;topic create scratch --queues 2";
        } else if (kind < 90) {
            return "topic update archive --queues " + script.between(9, 14);
        }
        return script.oneOf(List.of(
                "acl grant " + script.oneOf(Names.REVOCABLE_USERS) + " Get Topic:orders",
                "group create audit" + script.between(1, 3),
                "quota set --topic archive --messages-in 100000",
                "config set fileReservedTime=" + script.between(48, 96) + " --yes"));
    }
}
