package io.pharos.suite.internal;

import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/** Gives every jqwik property the seed of {@link Soak}, and more tries in a soak run. jqwik finds this class as a service. */
public final class PropertySeeds implements AroundPropertyHook {
    private static final int SOAK_FACTOR = 20;

    @Override
    public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property) {
        if (context.attributes().seed().isEmpty()) {
            context.attributes().setSeed(Long.toString(Soak.seed()));
        }
        if (Soak.isRunning()) {
            context.attributes().tries().ifPresent(tries -> context.attributes().setTries(tries * SOAK_FACTOR));
            // The cost of edge cases grows with the square of the tries. Ordinary runs test them.
            context.attributes().setEdgeCases(EdgeCasesMode.NONE);
        }
        return property.execute();
    }

    @Override
    public PropagationMode propagateTo() {
        return PropagationMode.ALL_DESCENDANTS;
    }
}
