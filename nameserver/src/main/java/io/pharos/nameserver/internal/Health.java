package io.pharos.nameserver.internal;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * What a name server reports about itself in its responses.
 *
 * @param lacksQuorum whether it hosts a controller that has no quorum
 * @param failingJobs one line for each background job whose last run has failed
 */
public record Health(BooleanSupplier lacksQuorum, Supplier<List<String>> failingJobs) {}
