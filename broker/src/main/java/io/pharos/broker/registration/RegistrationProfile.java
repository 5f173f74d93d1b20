package io.pharos.broker.registration;

import io.pharos.broker.config.BrokerIdentity;
import org.jspecify.annotations.Nullable;

/** The part of a registrar's setup that can change at run time. {@code zone} is null for none. */
record RegistrationProfile(BrokerIdentity self, @Nullable String zone, RegistrarSettings settings) {}
