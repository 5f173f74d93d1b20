package io.pharos.nameserver.handler;

import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * What a name server reports about itself in its responses.
 *
 * @param lacksQuorum whether it hosts a controller that has no quorum
 * @param failingJobs one line for each background job whose last run has failed
 * @param fields further header fields for the tools
 */
public record SelfReport(
        BooleanSupplier lacksQuorum, Supplier<List<String>> failingJobs, Supplier<Map<String, String>> fields) {}
