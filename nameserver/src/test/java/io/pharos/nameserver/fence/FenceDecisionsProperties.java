package io.pharos.nameserver.fence;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.extension.DecisionList;
import io.pharos.protocol.extension.FenceDecision;
import io.pharos.protocol.extension.FenceKey;
import io.pharos.protocol.extension.Stamp;
import io.pharos.suite.internal.Tags;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;

/** Laws of merging and of the clock that decides it. Stamps are drawn from few values, so that equal ones occur. */
@Tag(Tags.SCALED)
class FenceDecisionsProperties {
    private static final FenceDecision.By BY = new FenceDecision.By("10.0.0.1:1", null);

    @Property(tries = 500)
    void mergingIsCommutative(@ForAll("some") List<FenceDecision> a, @ForAll("some") List<FenceDecision> b) {
        assertThat(FenceDecisions.of(a).merge(b)).isEqualTo(FenceDecisions.of(b).merge(a));
    }

    @Property(tries = 500)
    void mergingIsAssociative(
            @ForAll("some") List<FenceDecision> a,
            @ForAll("some") List<FenceDecision> b,
            @ForAll("some") List<FenceDecision> c) {
        FenceDecisions left = FenceDecisions.of(a).merge(b).merge(c);
        FenceDecisions right =
                FenceDecisions.of(a).merge(FenceDecisions.of(b).merge(c).all());
        assertThat(left).isEqualTo(right);
    }

    @Property(tries = 500)
    void mergingIsIdempotent(@ForAll("some") List<FenceDecision> a, @ForAll("some") List<FenceDecision> b) {
        FenceDecisions once = FenceDecisions.of(a).merge(b);
        assertThat(once.merge(b)).isSameAs(once);
        assertThat(once.merge(once.all())).isSameAs(once);
    }

    @Property(tries = 500)
    void theLatestDecisionOfEachKeyHolds(@ForAll("some") List<FenceDecision> all) {
        Map<FenceKey, FenceDecision> latest = new HashMap<>();
        for (FenceDecision decision : all) {
            latest.merge(decision.key(), decision, (one, other) -> one.compareTo(other) >= 0 ? one : other);
        }
        assertThat(FenceDecisions.of(all).all()).containsExactlyInAnyOrderElementsOf(latest.values());
    }

    @Property(tries = 300)
    void encodingRoundTrips(@ForAll("some") List<FenceDecision> all) {
        DecisionList list = new DecisionList(7, FenceDecisions.of(all).all());
        assertThat(DecisionList.decode(ByteBuffer.wrap(list.encode()))).isEqualTo(list);
    }

    /**
     * Clocks are wrong by up to a century and jump, and name servers exchange in any order, some rarely. Each decision
     * must supersede those that its author knew, and all name servers must converge.
     */
    @Property(tries = 300)
    void decisionsAfterAnExchangeBeatThoseBeforeItWhateverTheClocksSay(@ForAll long seed) {
        Random random = new Random(seed);
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            nodes.add(new Node("n" + i, 1_700_000_000_000L + random.nextLong(-1_700_000_000_000L, 3_000_000_000_000L)));
        }
        for (int step = 0; step < 40; step++) {
            Node node = nodes.get(random.nextInt(3));
            switch (random.nextInt(4)) {
                case 0 -> node.wall += random.nextInt(5_000);
                case 1 -> node.wall -= random.nextLong(3_000_000_000L);
                case 2 -> node.learn(nodes.get(random.nextInt(3)));
                default -> node.decide(random.nextInt(2), random.nextBoolean());
            }
        }
        for (int round = 0; round < 2; round++) {
            Collections.shuffle(nodes, random);
            nodes.forEach(node -> nodes.forEach(node::learn));
        }
        assertThat(nodes.get(1).known).isEqualTo(nodes.get(0).known);
        assertThat(nodes.get(2).known).isEqualTo(nodes.get(0).known);
        nodes.get(0).decide(0, false);
        nodes.get(1).learn(nodes.get(0));
        assertThat(nodes.get(1).known.get(key(0)))
                .as("the last word, by whoever's clock")
                .isEqualTo(nodes.get(0).known.get(key(0)));
    }

    @Provide
    Arbitrary<List<FenceDecision>> some() {
        Arbitrary<FenceKey> keys = Arbitraries.of(
                FenceKey.broker("c", "a"),
                FenceKey.broker("c", "b"),
                FenceKey.topic("t"),
                new FenceKey("t", "c", "a"),
                new FenceKey("ümläut 漢字", "c2", "a"));
        Arbitrary<Stamp> stamps = Combinators.combine(
                        Arbitraries.of(0L, 1_700_000_000_000L, 1_700_000_000_001L, Stamp.MAX_MILLIS),
                        Arbitraries.of(0L, 1L, Stamp.MAX_COUNTER),
                        Arbitraries.of("n1", "n2"))
                .as(Stamp::new);
        return Combinators.combine(
                        keys,
                        stamps,
                        Arbitraries.of(true, false),
                        Arbitraries.of("", "drain", "\"quoted\" \\ ü"),
                        Arbitraries.of(0L, 5L))
                .as((key, stamp, fenced, reason, expiry) ->
                        new FenceDecision(key, stamp, fenced, 5, BY, reason, fenced && expiry > 0 ? expiry : null))
                .list()
                .ofMaxSize(12);
    }

    private static FenceKey key(int which) {
        return FenceKey.broker("c", "b" + which);
    }

    /** One name server's decisions and clocks. */
    private static final class Node {
        private final FenceClock clock;
        private long wall;
        private FenceDecisions known = FenceDecisions.NONE;

        Node(String name, long wall) {
            this.clock = new FenceClock(name);
            this.wall = wall;
        }

        void decide(int which, boolean fenced) {
            FenceDecision before = known.get(key(which));
            Stamp stamp = clock.next(wall, before == null ? null : before.stamp());
            FenceDecision decision = new FenceDecision(key(which), stamp, fenced, 0, BY, "", null);
            known = known.merge(List.of(decision));
            assertThat(known.get(key(which)))
                    .as("one's own latest decision holds")
                    .isEqualTo(decision);
        }

        void learn(Node other) {
            known = known.merge(other.known.all());
        }
    }
}
