package io.pharos.interop.program;

import io.pharos.interop.program.Program.From;
import io.pharos.interop.program.Step.Fault;
import io.pharos.interop.program.Step.Outcome;
import io.pharos.interop.program.Step.Reset;
import io.pharos.interop.program.Step.Send;
import io.pharos.interop.program.Step.SendToOneQueue;
import io.pharos.interop.program.Step.Simple;
import io.pharos.interop.program.Step.Start;
import io.pharos.interop.program.Step.Stop;
import io.pharos.interop.program.Step.Target;
import io.pharos.interop.program.Step.Tool;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Makes a batch from a seed. Each program uses about half of the kinds of step, so that a few kinds meet often. */
final class Generator {
    private static final int MAX_FAULTS = 3;
    private static final int MEMBERS = 3;
    private static final int LANE_PERCENT = Integer.getInteger("lanes", 30);

    private static final int INCIDENT_PERCENT = Integer.getInteger("incidents", 40);
    private static final List<Way> WAYS = Stream.of(Way.values())
            .filter(way -> way.name().matches(System.getProperty("way", ".*")))
            .toList();

    private final SplittableRandom random;
    private final Topology topology;
    private final List<Library> libraries;

    /** Each library costs two processes, so a batch has only one release of the client 5.x. */
    Generator(long seed) {
        random = new SplittableRandom(seed);
        // A search has time for only a few batches, so consecutive seeds take turns.
        List<Topology> all = List.of(Topology.values());
        topology = all.get(Math.floorMod(seed, all.size()));
        Library recent = random.nextInt(4) == 0 ? Library.JAVA_5_5_1 : Library.JAVA_5_5_0;
        libraries = List.of(Library.JAVA_4_9_7, recent, Library.GRPC_JAVA, Library.GRPC_JAVA_5_0_7, Library.GRPC_NODE);
    }

    Batch batch(int size) {

        List<Fault> faults = faults();
        return new Batch(
                topology, Stream.generate(() -> program(faults)).limit(size).toList());
    }

    private List<Fault> faults() {
        List<Fault> faults = new ArrayList<>();
        int groups = topology.groups();
        for (int count = 1 + random.nextInt(MAX_FAULTS); faults.size() < count; ) {
            List<Fault> possible = new ArrayList<>(List.of(
                    Fault.RESTART_BROKER,
                    Fault.RESTART_BROKER,
                    Fault.KILL_BROKER,
                    Fault.KILL_BROKER,
                    Fault.REPLACE_BROKER,
                    Fault.KILL_CONSUMERS,
                    Fault.FREEZE_CONSUMERS));
            possible.add(topology == Topology.ELECTED ? Fault.ELECT : groups == 1 ? Fault.ADD_GROUP : Fault.DRAIN);
            Fault fault = pick(possible);
            groups += fault == Fault.ADD_GROUP ? 1 : fault == Fault.DRAIN ? -1 : 0;
            faults.add(fault);
        }
        return faults;
    }

    private Program program(List<Fault> faults) {
        Way way = pick(WAYS);
        Library library =
                pick(libraries.stream().filter(each -> each.supports(way)).toList());
        // A broadcast by pop starts at the subscription, whatever its client asks for.
        From from = way.isGrpc() || random.nextBoolean() || way.broadcastsByPop() ? From.LAST : From.FIRST;
        List<Step.Incident> incidents = Stream.of(Step.Incident.values())
                .filter(incident -> incident.appliesTo(library, way))
                .toList();
        boolean hasIncident = !incidents.isEmpty() && random.nextInt(100) < INCIDENT_PERCENT;
        boolean isPortable = !hasIncident && random.nextBoolean();
        boolean sendsKeys = way.blocks() && !isPortable && !hasIncident && random.nextBoolean();
        List<List<Step>> kinds = kinds(way, hasIncident || sendsKeys).stream()
                .filter(steps -> random.nextBoolean())
                .filter(steps -> !isPortable || steps.stream().allMatch(Step::isPortable))
                .toList();
        List<Step> steps = new ArrayList<>();
        if (random.nextInt(4) > 0) {
            steps.add(new Send(2));
            if (!isPortable && random.nextBoolean()) {
                steps.addAll(List.of(new Send(2), Simple.EXPIRE));
            }
        }
        if (way.hasRequestMode()) {
            steps.add(new Step.ShareQueues(random.nextInt(2)));
        }
        if (random.nextInt(way.broadcastsByPop() ? 2 : 6) == 0) {
            IntStream.range(0, MEMBERS).forEach(member -> steps.add(new Start(member)));
        }
        // A topic whose other queues stay idle shows what the group's offsets do not say.
        Step send = random.nextInt(3) == 0 ? new SendToOneQueue(Outcome.GOOD) : new Send(1 + random.nextInt(3));
        for (Fault fault : faults) {
            steps.addAll(round(kinds, send, steps.stream().noneMatch(Start.class::isInstance)));
            if (way == Way.POP_BROADCAST && random.nextBoolean()) {
                steps.addAll(List.of(new Stop(2), new Step.StartInOutage(2)));
            }
            steps.addAll(sendsKeys ? List.of(new Step.SendKeys(6), fault, new Step.SendKeys(1)) : List.of(fault));
        }
        steps.addAll(round(kinds, send, false));
        if (hasIncident) {
            int position = random.nextInt(steps.size() + 1);
            steps.add(position, pick(incidents));
            if (way.broadcastsByPop()) {
                // With one member, a broadcast is like any other group.
                steps.addAll(position, List.of(new Start(0), new Start(2)));
            }
        }
        return new Program(library, way, from, steps);
    }

    private List<Step> round(List<List<Step>> kinds, Step send, boolean needsMember) {
        List<Step> steps = new ArrayList<>();
        if (needsMember && random.nextInt(5) > 0) {
            steps.add(new Start(random.nextInt(2)));
        }
        for (int count = 2 + random.nextInt(4); count > 0; count--) {
            int member = random.nextInt(MEMBERS);
            steps.addAll(
                    switch (random.nextInt(10)) {
                        case 0, 1 -> List.of(send);
                        case 2, 3 -> List.of(send, Simple.SETTLE);
                        case 4 -> List.of(new Start(member));
                        case 5 -> List.of(new Stop(member));
                        case 6 -> List.of(new Stop(0), new Stop(1), new Stop(2), send, new Start(member));
                        default -> kinds.isEmpty() ? List.of(send) : pick(kinds);
                    });
        }
        return steps;
    }

    private List<List<Step>> kinds(Way way, boolean needsGoodMessages) {
        List<List<Step>> kinds = new ArrayList<>(List.of(
                List.of(new Reset(Tool.MQADMIN, pick(List.of(Target.values())))),
                List.of(new Reset(Tool.PHAROS, pick(List.of(Target.values())))),
                List.of(Simple.PURGE),
                List.of(Simple.PAUSE),
                List.of(Simple.EXPIRE),
                List.of(Simple.RECREATE),
                List.of(Simple.ADD_QUEUE)));
        if (way.hasRequestMode()) {
            kinds.add(List.of(new Step.ShareQueues(random.nextInt(MEMBERS))));
        }
        if (needsGoodMessages) {
            // With one retry, the other failures would make dead letters too. One that blocks would hold up moved keys.
            return kinds;
        }
        // A broker refuses the lane of a group with order per key.
        if (!way.keepsOwnOffsets() && random.nextInt(100) < LANE_PERCENT && !way.hasKeys()) {
            // Seeks and skips concern one group, so a program has either them or a lane.
            for (Step next :
                    List.of(Step.Lane.GROW_CANARY, Step.Lane.STOP_CANARY, Step.Lane.CLOSE_LANE, Simple.SETTLE)) {
                kinds.addAll(Collections.nCopies(
                        3,
                        List.of(
                                Step.Lane.START_CANARY,
                                new SendToOneQueue(way.retries() ? Outcome.FAILS_ONCE : Outcome.GOOD),
                                next,
                                new Send(2))));
            }
            return kinds;
        }
        if (way.seeks()) {
            kinds.add(List.of(Simple.SEEK));
        }
        if (way.retries()) {
            kinds.add(List.of(new SendToOneQueue(Outcome.FAILS_ONCE)));
        }
        if (way.blocks()) {
            Step bad = new SendToOneQueue(Outcome.BAD);
            kinds.add(List.of(bad, Simple.SETTLE, Simple.PURGE, new SendToOneQueue(Outcome.GOOD), Simple.SKIP));
            kinds.add(List.of(bad, Simple.SETTLE, pick(List.of(Simple.PURGE, Simple.EXPIRE))));
            kinds.add(List.of(bad, pick(List.of(Simple.SETTLE, Simple.ASK_DOCTOR)), Simple.SKIP));
            kinds.add(List.of(bad));
        }
        return kinds;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
