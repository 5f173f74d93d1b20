package io.pharos.simulation.scenario;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/**
 * Makes a scenario from a seed. It has one subject and only some of the clients, which makes it short and each of its
 * combinations likelier. Its episodes put a failure after a change, inside one, or around several.
 */
public final class Generator {
    private static final List<String> ORDERED_CONSUMERS = List.of("keys", "orderly", "polling", "apache-orderly");
    private static final String RESTART = "restart --wait 3m";

    /** A frozen broker counts as down once its registration has expired. */
    private static final int EXPIRY_SECONDS = 125;

    private final SplittableRandom random;
    private final List<Step> steps = new ArrayList<>();
    private final List<String> groups = new ArrayList<>(List.of("a", "b"));
    private final List<String> elected = new ArrayList<>();
    private final List<String> slaved = new ArrayList<>();
    private final List<String> consumers = new ArrayList<>();
    private final List<String> reversals = new ArrayList<>();
    private final boolean isAboutOrder;
    private boolean hasNamedKeys;

    /** Whether only {@code mqadmin} changes the queues, so that no command of Pharos gives the topic slots. */
    private boolean usesOnlyMqAdmin;

    /** The start of another instance of a producer that follows routes, with a place for its number. Null without such a producer. */
    private String follower;

    private int instances = 1;
    private int nameServers;
    private int queues = 4;
    private int revoked;

    private Generator(long seed) {
        random = new SplittableRandom(seed);
        isAboutOrder = System.getProperty("subject", random.nextBoolean() ? "order" : "catalog")
                .equals("order");
    }

    public static Scenario generate(long seed) {
        Generator generator = new Generator(seed);
        generator.cluster();
        generator.clients();
        for (int episodes = generator.between(2, 4); episodes > 0; episodes--) {
            generator.episode();
        }
        return new Scenario(List.copyOf(generator.steps));
    }

    private void cluster() {
        nameServers = chance(isAboutOrder ? 60 : 40) ? 3 : 1;
        add("nameservers %d", nameServers);
        boolean hasElections = chance(12);
        for (String group : List.of("a", "b", "c")) {
            if (hasElections && chance(70)) {
                elected.add(group);
            }
            if (!isAboutOrder && !elected.contains(group) && chance(20)) {
                slaved.add(group);
            }
            String kind = elected.contains(group) ? "elected" : slaved.contains(group) ? "slaved" : "single";
            add("group %s %s %s", group, kind, group.equals("c") ? "spare" : "");
            if (chance(50)) {
                add("skew %s %d", group, between(-400, 400));
            }
        }
    }

    private void clients() {
        if (isAboutOrder) {
            consumers.add(chance(15) ? "polling" : oneOf(List.of("keys", "orderly")));
            ORDERED_CONSUMERS.stream()
                    .filter(name -> !consumers.contains(name) && chance(20))
                    .forEach(consumers::add);
            consumers.forEach(name -> add("start %s", name));
            usesOnlyMqAdmin = chance(20);
            keyedProducers();
            if (chance(40)) {
                add("start %s", oneOf(List.of("plain", "apache-plain")));
                startSome(50, "keyless");
                // Each of these is one more process that follows routes.
                startSome(30, "apache-sync", "apache-async", "apache-oneway", "apache-archive");
            }
        } else {
            add("run topic update archive --queues 16 --broker %s", oneOf(groups));
            add("start archive");
            add("start scratch");
            add("start probe");
            startSome(30, "keyless", "plain");
        }
        pause(15, 40);
    }

    private void keyedProducers() {
        hasNamedKeys = chance(60);
        if (hasNamedKeys) {
            add("start keyed");
            startSome(25, "keyed-2 shared");
        }
        if (hasNamedKeys && chance(35)) {
            return;
        }
        String program = oneOf(List.of("apache-keyed", "apache-keyed", "go-keyed", "proxy-keyed"));
        int more = chance(50) ? 0 : oneOf(List.of(1, 1, 1, 2, 4));
        boolean isShared = chance(55);
        follower = "start " + program + "-%d" + (isShared ? " shared" : "");
        if (!isShared && chance(50)) {
            run("topic update orders --attribute order.gather=always");
            startSome(25, "apache-keyed", "go-keyed", "proxy-keyed");
        } else if (chance(10)) {
            run("topic update orders --attribute order.gather=never");
        }
        add("start %s", program);
        for (; more > 0; more--) {
            // Each instance refreshes its route at its own time.
            pause(3, 20);
            add(follower, ++instances);
        }
    }

    private void startSome(int percent, String... clients) {
        for (String client : clients) {
            if (chance(percent)) {
                add("start %s", client);
            }
        }
    }

    private void episode() {
        int kind = random.nextInt(100);
        if (isAboutOrder && reversals.isEmpty() && chance(usesOnlyMqAdmin ? 35 : 10)) {
            maintenance();
        } else if (isAboutOrder && chance(15)) {
            run(change());
            pause(40, 90);
        } else if (kind < (isAboutOrder ? 35 : 10)) {
            outageAfterChange();
        } else if (kind < (isAboutOrder ? 60 : 25)) {
            mishapInChange();
        } else if (kind < (isAboutOrder ? 67 : 90)) {
            changesInOutage();
        } else if (isAboutOrder && kind < 93) {
            backlog();
        } else {
            add("spawn %s", change());
            run(change());
            pause(5, 45);
        }
        if (!isAboutOrder && chance(15)) {
            stagingCopy();
        }
        if (follower != null && chance(8)) {
            add(follower, ++instances);
            pause(0, 20);
        }
        if (chance(20)) {
            run("doctor");
        }
    }

    /** Apache RocketMQ's runbook: stop the writes of a group, wait for the producers' routes, and stop its brokers. */
    private void maintenance() {
        String group = oneOf(groups);
        int seconds = between(70, 130);
        run(stopWritesByMqAdmin(group));
        pause(31, 60);
        add("kill %s %d", group, seconds);
        pause(seconds + 15, seconds + 45);
        run(reversals.remove(0));
        pause(10, 60);
    }

    private String stopWritesByMqAdmin(String group) {
        return stopWrites(
                chance(65)
                        ? "mqadmin wipeWritePerm -b %s"
                        : "mqadmin updateBrokerConfig -b %s -k brokerPermission -v 4",
                group,
                "");
    }

    private String stopWrites(String command, String group, String options) {
        reversals.add(Step.WRITE_STOPS.get(command).formatted(group) + options);
        return command.formatted(group) + options;
    }

    private void stagingCopy() {
        String group = oneOf(groups);
        if (chance(40)) {
            add("kill %s %d", group, between(30, 70));
        }
        add("staging %s %d", slaved.contains(group) || elected.contains(group) ? group + "-2" : group, between(10, 40));
        pause(10, 70);
    }

    private void outageAfterChange() {
        boolean isQuiet = hasNamedKeys && chance(50);
        if (isQuiet) {
            add("stop keyed");
        }
        run(change());
        pause(isQuiet ? 50 : 0, 80);
        int seconds = between(isQuiet ? 110 : 20, 150);
        add("%s", outage(seconds));
        if (isQuiet) {
            add("start keyed");
        }
        pause(seconds / 2, seconds);
        if (chance(30)) {
            run("doctor");
        }
        pause(seconds / 2, seconds / 2 + 20);
    }

    private void mishapInChange() {
        String command = canRestart() && chance(50) ? RESTART : change();
        String moment = moment(command);
        boolean isInterrupted = chance(command.endsWith(RESTART) ? 80 : 50);
        add("at %s %s", moment, isInterrupted ? "interrupt" : outage(between(3, 60)));
        run(command);
        // A restart has many steps, so it is worth interrupting again.
        for (int again = isInterrupted && command.endsWith(RESTART) ? 3 : 0; again > 0; again--) {
            add("at %s interrupt", moment(command));
            add("retry");
        }
        pause(0, 70);
        if (chance(80)) {
            add("retry");
        }
        pause(5, 45);
    }

    /** Most requests of a long command only poll, so most mishaps follow one that has changed something. */
    private String moment(String command) {
        if (command.endsWith(RESTART)) {
            return chance(70) ? between(1, 10) + " fence" : between(1, 4) + " slots";
        }
        if (isAboutOrder && chance(50)) {
            return between(1, 3) + " slots";
        }
        return between(3, isAboutOrder ? 120 : 25) + " request";
    }

    private void changesInOutage() {
        int seconds = between(60, 120);
        String group = oneOf(groups);
        int kind = random.nextInt(100);
        if (kind < 25) {
            add("freeze %s %d", group, EXPIRY_SECONDS + seconds);
            add("wait %d", EXPIRY_SECONDS);
        } else {
            add("%s", kind < 80 ? "kill " + group + " " + seconds : outage(seconds));
        }
        pause(1, 20);
        // Without the state of its only controller, a group that is down needs a forced election.
        if (chance(nameServers > 1 ? 10 : elected.isEmpty() ? 25 : 0)) {
            add("wipe %s %d", nameServer(), between(1, 5));
            pause(8, 15);
        }
        for (int changes = between(1, 3); changes > 0; changes--) {
            run(change());
            pause(0, 5);
        }
        if (chance(20)) {
            add("powercut %d", between(5, 30));
        } else if (chance(45)) {
            // The group returns while those that have the changes are down.
            groups.stream()
                    .filter(other -> !other.equals(group))
                    .forEach(other -> add("kill %s %d", other, seconds + 20));
            if (!isAboutOrder && groups.size() == 2 && chance(40)) {
                pause(2, seconds + 15);
                run(chance(50) ? "broker remove " + groups.get(1 - groups.indexOf(group)) + " --yes" : change());
            }
        }
        pause(seconds, seconds + 20);
    }

    /** Only a consumer that lags can take a key's messages in the wrong order. */
    private void backlog() {
        String consumer = oneOf(consumers);
        String group = oneOf(groups);
        boolean isReplay = chance(60);
        if (!isReplay) {
            add("stop %s", consumer);
            pause(10, 30);
        }
        if (isReplay && reversals.isEmpty() && !usesOnlyMqAdmin && chance(70)) {
            // There and back again.
            run(drain(group));
            pause(5, 20);
            run(reversals.remove(0));
        } else {
            run(change());
        }
        pause(15, 60);
        add("%s %s", isReplay ? "replay" : "start", consumer);
        if (chance(70)) {
            add("%s %s %d", oneOf(List.of("freeze", "freeze", "slow", "isolate")), group, between(10, 30));
        }
        pause(20, 60);
    }

    private String outage(int seconds) {
        if (chance(15)) {
            return oneOf(List.of("kill", "freeze", "isolate")) + " " + nameServer() + " " + seconds;
        }
        String group = oneOf(groups);
        String target = elected.contains(group) ? group + oneOf(List.of("", "-master", "-master", "-2")) : group;
        String verb = oneOf(List.of(
                "kill", "kill", "kill", "kill", "kill", "freeze", "freeze", "fill", "isolate", "cut", "slow", "reset",
                "copy", "restore"));
        if (verb.equals("restore")) {
            add("snapshot %s", target);
            pause(5, 30);
        }
        String other = chance(50) ? nameServer() : oneOf(groups);
        return verb + " " + target + " " + seconds + (verb.equals("cut") ? " " + other : "");
    }

    private String nameServer() {
        return "nameserver" + between(1, nameServers);
    }

    /** Several commands are separated by semicolons. */
    private String change() {
        if (!reversals.isEmpty() && chance(65)) {
            return reversals.remove(0);
        }
        if (usesOnlyMqAdmin || (isAboutOrder && chance(15))) {
            return changeByMqAdmin();
        }
        if (!groups.contains("c") && chance(isAboutOrder ? 20 : 5)) {
            groups.add("c");
            return "broker add c --yes";
        }
        return isAboutOrder ? moveOfKeys() : changeOfCatalog();
    }

    private String changeByMqAdmin() {
        if (reversals.isEmpty() && chance(50)) {
            return stopWritesByMqAdmin(oneOf(groups));
        }
        boolean hasFewerWriteQueues = chance(25);
        queues += hasFewerWriteQueues ? 0 : between(1, 4);
        return "mqadmin updateTopic -t orders -r " + queues + " -w " + (hasFewerWriteQueues ? between(1, 4) : queues);
    }

    private String moveOfKeys() {
        int kind = random.nextInt(100);
        String group = oneOf(groups);
        if (kind < 30 && reversals.isEmpty()) {
            return drain(group);
        } else if (kind < 40 && reversals.isEmpty()) {
            if (chance(30)) {
                return stopWrites("config set brokerPermission=4 --broker %s", group, " --yes");
            }
            reversals.add("fence lift " + group);
            return "fence set " + group + " --yes";
        } else if (kind < 50 && canRestart()) {
            return RESTART;
        } else if (kind < 65 && !elected.isEmpty()) {
            return "broker elect " + oneOf(elected) + " --yes";
        } else if (kind < 72 && reversals.isEmpty()) {
            return "fence set " + group + " --for " + between(20, 150) + "s --yes";
        } else if (kind < 82) {
            return "topic update orders --write-queues " + between(1, 4) + " --yes";
        }
        queues += between(1, 4);
        return "topic update orders --queues " + queues;
    }

    private String drain(String group) {
        reversals.add("undrain " + group + " --yes");
        return "drain " + group + " --yes --deadline 3m";
    }

    private boolean canRestart() {
        return isAboutOrder && !usesOnlyMqAdmin && nameServers == 3 && reversals.isEmpty();
    }

    private String changeOfCatalog() {
        int kind = random.nextInt(100);
        if (kind < 45) {
            String user = Names.REVOCABLE_USERS.get(revoked++ % Names.REVOCABLE_USERS.size());
            return oneOf(List.of("user delete %s --yes", "user update %s --disable", "acl revoke %s Topic:probe"))
                    .formatted(user);
        } else if (kind < 72) {
            return "topic delete scratch --yes;topic create scratch --queues 2";
        } else if (kind < 90) {
            return "topic update archive --queues " + between(9, 14);
        }
        return oneOf(List.of(
                "acl grant " + oneOf(Names.REVOCABLE_USERS) + " Get Topic:orders",
                "group create audit" + between(1, 3),
                "quota set --topic archive --messages-in 100000",
                "config set fileReservedTime=" + between(48, 96) + " --yes"));
    }

    private void run(String commands) {
        add("run %s", commands);
    }

    private void pause(int minSeconds, int maxSeconds) {
        add("wait %d", between(minSeconds, maxSeconds));
    }

    private void add(String format, Object... arguments) {
        steps.add(Step.parse(String.format(Locale.ROOT, format, arguments)));
    }

    private int between(int min, int max) {
        return random.nextInt(min, max + 1);
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
