package io.pharos.protocol.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.suite.internal.Tags;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;

/** Every heartbeat survives a round trip. A corrupt one is either decoded or rejected with a remark. */
@Tag(Tags.SCALED)
class HeartBeatBodyProperties {

    @Property(tries = 300)
    void roundTrips(@ForAll("bodies") HeartBeatBody body) {
        assertThat(HeartBeatBody.decode(ByteBuffer.wrap(body.encode()))).isEqualTo(body);
    }

    @Property(tries = 500)
    void corruptBodyIsDecodedOrRejected(
            @ForAll("bodies") HeartBeatBody body,
            @ForAll @IntRange(max = 100_000) int at,
            @ForAll byte value,
            @ForAll boolean truncate) {
        byte[] bytes = body.encode();
        int index = at % bytes.length;
        bytes[index] = value;
        ByteBuffer corrupt = ByteBuffer.wrap(bytes, 0, truncate ? index : bytes.length);
        try {
            assertThat(HeartBeatBody.decode(corrupt).clientId()).isNotBlank();
        } catch (RequestFailed refused) {
            assertThat(refused.remark()).contains(" refused: ");
        }
    }

    @Provide
    Arbitrary<HeartBeatBody> bodies() {
        Arbitrary<String> names =
                Arbitraries.strings().ofMinLength(1).ofMaxLength(20).filter(name -> !name.isBlank());
        Arbitrary<Membership> members = Combinators.combine(
                        names,
                        names.injectNull(0.2),
                        Arbitraries.of("CLUSTERING", "BROADCASTING", "LITE_SELECTIVE"),
                        subscriptions(names),
                        Arbitraries.of(true, false))
                .as((group, type, model, topics, unit) -> new Membership(group, type, model, null, unit, topics));
        return Combinators.combine(
                        names,
                        names.set().ofMaxSize(4),
                        members.list().ofMaxSize(4),
                        Arbitraries.integers(),
                        Arbitraries.of(true, false))
                .as((id, producers, consumers, fingerprint, without) -> {
                    SortedMap<String, Membership> groups = new TreeMap<>();
                    consumers.forEach(member -> groups.put(member.group(), member));
                    return new HeartBeatBody(id, new TreeSet<>(producers), groups, fingerprint, without);
                });
    }

    private static Arbitrary<SortedMap<String, Subscription>> subscriptions(Arbitrary<String> names) {
        Arbitrary<Subscription> each = Combinators.combine(
                        names, Arbitraries.of("*", "a", "a || b", "b||c||d"), Arbitraries.longs())
                .as(Subscription::toTags);
        return each.list().ofMaxSize(4).map(list -> {
            SortedMap<String, Subscription> topics = new TreeMap<>();
            list.forEach(subscription -> topics.put(subscription.topic(), subscription));
            return topics;
        });
    }
}
