package io.pharos.simulation.scenario;

import java.util.List;
import java.util.stream.IntStream;

/** Episodes of short server faults. The rules for losses and repeats need no calm, so these find most for their time. */
final class Crashes {
    /** Longer than a master takes to drop a slave, and a controller to replace a master. */
    private static final int REACTION_SECONDS = 8;

    private final Script script;

    Crashes(Script script) {
        this.script = script;
    }

    /** Draws the settings that decide what a crash may lose. */
    void prepareStore(String group, boolean needsFixedSlave, boolean hasSlowDisks) {
        // A slave stops following a master that has lost the end of its log.
        if (script.chance(50) || (needsFixedSlave && script.slaved.contains(group))) {
            script.add("set %s flushDiskType=SYNC_FLUSH", group);
        }
        if (hasSlowDisks) {
            script.add("disk %s %d", group, script.between(20, 150));
        }
        // With several segments, a full disk would delete unread messages.
        script.add(
                "set %s cleanFileForciblyEnable=false mappedFileSizeCommitLog=%d",
                group, script.oneOf(List.of(1 << 16, 1 << 20)));
    }

    void inQuickSuccession() {
        for (int faults = script.between(5, 10); faults > 0; faults--) {
            String group = script.oneOf(script.groups);
            if (script.chance(15)) {
                script.add("powercut 0");
            } else if (script.elected.contains(group)) {
                String verb = script.oneOf(List.of("kill", "kill", "unplug", "freeze", "isolate", "cut", "break"));
                String role = script.chance(60) ? "master" : "slave";
                script.add("%s %s-%s %d %s", verb, group, role, script.between(2, 15), verb.equals("cut") ? group : "");
            } else {
                String verb = script.oneOf(List.of("kill", "kill", "unplug", "unplug", "break", "reset"));
                script.add("%s %s %d", verb, script.serversOf(group), script.between(1, 5));
            }
            script.pause(1, 15);
        }
        script.pause(15, 30);
    }

    /**
     * The replicas of a group fail one after the other, and return in any order. Each subset of them runs either for a
     * moment, or long enough for an election. Mostly one replica at most loses data, so that no loss has an excuse.
     */
    void ofAllReplicas(String group) {
        List<Integer> replicas = IntStream.rangeClosed(1, script.elected.contains(group) ? 3 : 2)
                .boxed()
                .toList();
        List<Integer> failing = script.shuffled(replicas).subList(0, script.chance(75) ? replicas.size() : 2);
        List<Integer> gaps = failing.stream().map(replica -> gap()).toList();
        int unplugged = script.oneOf(replicas);
        int lastFailure = gaps.stream().mapToInt(Integer::intValue).sum();
        int[] returns = new int[replicas.size() + 1];
        int lastReturn = lastFailure + 1;
        for (int replica : script.shuffled(failing)) {
            returns[replica] = lastReturn;
            lastReturn += script.chance(75) ? REACTION_SECONDS + 2 : 0;
        }
        int now = 0;
        for (int index = 0; index < failing.size(); index++) {
            int replica = failing.get(index);
            String verb = replica == unplugged || script.chance(10)
                    ? "unplug"
                    : script.oneOf(List.of("kill", "kill", "isolate"));
            script.add("%s %s-%d %d", verb, group, replica, returns[replica] - now);
            script.add("wait %d", gaps.get(index));
            now += gaps.get(index);
        }
        script.add("wait %d", lastReturn - now + REACTION_SECONDS);
    }

    private int gap() {
        return script.oneOf(List.of(0, 0, 2, REACTION_SECONDS, REACTION_SECONDS));
    }
}
