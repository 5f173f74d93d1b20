package io.pharos.admin;

import java.util.Optional;

/**
 * Whether a broker group would serve clients now. The problems are sentences for people, and their wording may change.
 *
 * @param name the group's {@code brokerName}
 * @param sendProblem why a send would fail; empty if it would succeed
 * @param readProblem why a read would fail; empty if it would succeed
 */
public record BrokerHealth(String name, Optional<String> sendProblem, Optional<String> readProblem) {}
