package io.pharos.broker.registration;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.config.BrokerIdentity;
import io.pharos.remoting.LogLimiter;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What all links to name servers have in common.
 *
 * @param announcer says what is registered
 * @param orderTopics is given the table of ordered topics that comes with answers
 * @param scheduler on whose thread everything of the links happens
 * @param noise bounds log lines that name servers can cause
 */
record LinkSurroundings(
        Supplier<RegistrationProfile> profile,
        Announcer announcer,
        Consumer<SortedMap<String, String>> orderTopics,
        NameServerConnector connector,
        NameLookup lookup,
        Clock clock,
        Scheduler scheduler,
        RandomGenerator random,
        LogLimiter noise) {
    BrokerIdentity self() {
        return profile.get().self();
    }

    RegistrarSettings settings() {
        return profile.get().settings();
    }
}
