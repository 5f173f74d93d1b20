package io.pharos.broker.state.registration;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.config.BrokerIdentity;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.remoting.LogLimiter;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The dependencies that all links to name servers share.
 *
 * @param networks the value of {@code advertisedAddresses}
 * @param fields further header fields of each registration
 * @param responses receives the response to each registration, with the registered broker id
 * @param encoder builds the registrations
 * @param orderTopics receives the table of ordered topics from responses
 * @param scheduler the thread on which all work of the links runs
 * @param logLimiter limits the log lines that name servers can cause
 */
record LinkContext(
        Supplier<RegistrationProfile> profile,
        Supplier<String> networks,
        Supplier<ExtFields> fields,
        ObjLongConsumer<Command> responses,
        RegistrationEncoder encoder,
        Consumer<SortedMap<String, String>> orderTopics,
        NameServerConnector connector,
        NameLookup lookup,
        Clock clock,
        Scheduler scheduler,
        RandomGenerator random,
        LogLimiter logLimiter) {
    BrokerIdentity self() {
        return profile.get().self();
    }

    RegistrarSettings settings() {
        return profile.get().settings();
    }
}
