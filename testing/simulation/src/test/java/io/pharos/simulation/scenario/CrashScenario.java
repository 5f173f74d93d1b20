package io.pharos.simulation.scenario;

import java.util.List;

/** One broker group that crashes again and again, under transactions, delayed messages and failing consumers of each kind. */
final class CrashScenario {
    private final Script script;
    private final Crashes crashes;
    private final boolean hasSlowDisks;

    CrashScenario(Script script) {
        this.script = script;
        crashes = new Crashes(script);
        hasSlowDisks = script.chance(30);
    }

    void write() {
        script.nameServers = 1;
        script.groups.remove("b");
        script.addGroup("a", 75, 60, "sync");
        crashes.prepareStore("a", true, hasSlowDisks);
        clients();
        boolean hasReplicas = !script.elected.isEmpty() || !script.slaved.isEmpty();
        int quickEpisode = script.between(0, 5);
        for (int episode = 0; episode < (hasReplicas ? 6 : 3); episode++) {
            if (hasReplicas && episode != quickEpisode) {
                crashes.ofAllReplicas("a");
            } else {
                crashes.inQuickSuccession();
            }
        }
    }

    private void clients() {
        // An ordered listener pops one message at a time, so it cannot keep up if each pop waits for a slow flush.
        List<String> groups = List.of(
                script.oneOf(List.of("plain", "plain", "apache-plain")),
                script.oneOf(List.of("popping", "popping", "keys", "keys", "http")),
                hasSlowDisks || script.chance(25) ? "orderly" : "fifo");
        groups.forEach(group -> script.add("start %s failing %s", group, script.chance(50) ? "levels" : ""));
        script.add("start scratch");
        script.add("start keyed");
        script.add("start %s", script.oneOf(List.of("transactions", "transactions", "apache-transactions")));
        script.pause(10, 20);
    }
}
