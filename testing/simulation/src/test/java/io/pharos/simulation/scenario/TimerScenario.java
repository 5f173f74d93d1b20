package io.pharos.simulation.scenario;

import java.util.List;

/** Timers with names, through failovers, drains, added broker groups and moves of keys, on wrong clocks. */
record TimerScenario(Script script) {
    void write() {
        script.nameServers = script.chance(50) ? 3 : 1;
        script.add("nameservers %d", script.nameServers);
        script.addGroup("a", 70, 0, "");
        script.addGroup("b", 25, 0, "");
        script.addGroup("c", 0, 0, "spare");
        script.run("topic create " + Names.DEADLINES + " --queues 2");
        script.add("start deadlines");
        script.startSome(50, "deadlines-2");
        if (script.chance(50)) {
            script.add("start keys");
            script.add("start keyed");
        }
        script.pause(15, 40);
        for (int episodes = script.between(2, 4); episodes > 0; episodes--) {
            episode();
            script.pause(20, 60);
        }
    }

    private void episode() {
        String group = script.oneOf(script.groups);
        int kind = script.between(0, 99);
        if (kind < 30) {
            script.run("drain " + group + " --handover --ignore-topic deadlines --yes --deadline 3m");
            script.pause(5, 40);
            script.run("undrain " + group + " --yes");
        } else if (kind < 40 && !script.groups.contains("c")) {
            script.groups.add("c");
            script.run("broker add c --yes");
        } else if (kind < 55 && !script.elected.isEmpty()) {
            script.run("broker elect " + script.oneOf(script.elected) + " --yes");
        } else {
            int seconds = script.between(5, 60);
            // As in a restart of a group without replicas.
            boolean isFenced = script.chance(35);
            if (isFenced) {
                script.run("fence set " + group + " --yes");
            }
            script.add(
                    "%s %s %d",
                    script.oneOf(List.of("kill", "kill", "freeze", "isolate")), script.serversOf(group), seconds);
            script.add("wait %d", seconds);
            if (isFenced) {
                script.pause(15, 20);
                script.run("fence lift " + group);
            }
        }
    }
}
