package io.pharos.simulation.scenario;

import java.util.List;

/** Messages that expire, or that wait for a group, through failovers, drains and moves of keys, on wrong clocks. */
record LifetimeScenario(Script script) {
    private static final String HOLDER = "audit-" + Names.ARCHIVE;
    private static final int RETENTION_SECONDS = 3_600;

    void write() {
        script.nameServers = script.chance(50) ? 3 : 1;
        script.add("nameservers %d", script.nameServers);
        script.addGroup("a", 70, 0, "");
        script.addGroup("b", 25, 0, "");
        if (script.chance(60)) {
            writeExpiry();
        } else {
            writeHold();
        }
    }

    private void writeExpiry() {
        script.run("topic create " + Names.CODES + " --queues 2 --ttl " + Names.CODE_TTL_SECONDS + "s");
        script.run("topic create %DLQ%" + Names.CODE_GROUP + " --queues 1");
        script.run("group create " + Names.CODE_GROUP + " --attribute ttl.dead.letter=true"
                + (script.chance(50) ? " --attribute key.max.inflight=1" : ""));
        List.of("code-letters", "code-workers", "codes").forEach(client -> script.add("start %s", client));
        for (int episodes = script.between(3, 5), queues = 2; episodes > 0; episodes--) {
            script.pause(20, 50);
            String group = script.oneOf(script.groups);
            int kind = script.between(0, 99);
            if (kind < 35) {
                // No broker starts meanwhile, because it would believe the clock.
                int seconds = script.chance(50) ? script.between(5, 55) : script.between(65, 200);
                script.add("jump %s %d", group, seconds);
                script.pause(10, 40);
                if (script.elected.contains(group) && script.chance(50)) {
                    script.run("broker elect " + group + " --yes");
                    script.pause(10, 20);
                }
                script.add("jump %s %d", group, -seconds);
            } else if (kind < 50) {
                script.run("drain " + group + " --yes --deadline 5m");
                script.run("undrain " + group + " --yes");
            } else if (kind < 65) {
                script.run("topic update " + Names.CODES + " --queues " + ++queues);
            } else {
                failure(group);
            }
        }
        script.pause(20, 50);
    }

    /** The brokers believe their clocks, so that a jump lets hours pass. */
    private void writeHold() {
        script.groups.forEach(group -> script.add("set %s clockJumpHoldSeconds=0", group));
        script.run("group create " + HOLDER);
        script.run(
                "topic update " + Names.ARCHIVE + " --retention 1h --keep-for " + HOLDER + " --keep-max-age 30d --yes");
        script.add("start archive");
        for (int episodes = script.between(2, 4), queues = 8; episodes > 0; episodes--) {
            script.pause(10, 30);
            String group = script.oneOf(script.groups);
            int kind = script.between(0, 99);
            if (kind < 35) {
                script.add("start %s", HOLDER);
                script.pause(10, 20);
                if (script.chance(50)) {
                    script.run("drain " + group + " --yes --deadline 3m");
                    script.run("undrain " + group + " --yes");
                }
                script.add("stop %s", HOLDER);
                script.pause(10, 20);
            } else if (kind < 50) {
                script.run("topic update " + Names.ARCHIVE + " --queues " + ++queues);
            }
            script.add("jump %s %d", group, script.between(RETENTION_SECONDS + 100, 3 * RETENTION_SECONDS));
            if (script.chance(60)) {
                failure(group);
            }
        }
        script.pause(30, 40);
        script.add("start %s", HOLDER);
        script.pause(60, 70);
    }

    private void failure(String group) {
        if (script.elected.contains(group) && script.chance(30)) {
            script.run("broker elect " + group + " --yes");
            return;
        }
        int seconds = script.between(5, 60);
        script.add(
                "%s %s %d",
                script.oneOf(List.of("kill", "kill", "freeze", "isolate")), script.serversOf(group), seconds);
        script.add("wait %d", seconds + 15);
    }
}
