package io.pharos.broker.state.registration;

import io.pharos.broker.config.BrokerIdentity;
import io.pharos.protocol.namesrv.RegisterBroker;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The part of a registrar's setup that can change at run time. {@code zone} is null for none. */
record RegistrationProfile(
        BrokerIdentity self,
        @Nullable String zone,
        RegistrarSettings settings,
        long brokerId,
        @Nullable String haAddress,
        Consumer<RegisterBroker.Answer> responses) {}
