package io.pharos.simulation.internal.agent;

import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.security.ProtectionDomain;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The Java agent. It must be on the boot class path, with ASM, because classes of the JDK call its hooks. */
public final class Agent implements ClassFileTransformer {
    private static final List<String> JDK_CLASSES = List.of("java/lang/Thread", "java/lang/VirtualThread");
    private static final List<String> JDK_PREFIXES =
            List.of("java/util/concurrent/", "java/util/Timer", "java/util/ImmutableCollections");

    private final Redirects ofJdk = Redirects.ofJdk();
    private final Redirects ofPrograms = Redirects.ofPrograms();

    private Agent() throws ReflectiveOperationException {}

    /** Called by the JVM before the main class. */
    public static void premain(String options, Instrumentation jvm)
            throws ReflectiveOperationException, UnmodifiableClassException {
        // The hooks must be ready before a class that they use calls them.
        JdkHooks.nanoTime();
        RandomHooks.nextLong();
        ThreadHooks.actual(ThreadHooks.currentThread());
        jvm.addTransformer(new Agent(), true);
        jvm.retransformClasses(Arrays.stream(jvm.getAllLoadedClasses())
                .filter(type -> jvm.isModifiableClass(type)
                        && isRewritten(type.getName().replace('.', '/')))
                .toArray(Class<?>[]::new));
    }

    private static boolean isRewritten(String jdkClass) {
        for (String prefix : JDK_PREFIXES) {
            if (jdkClass.startsWith(prefix)) {
                return true;
            }
        }
        return JDK_CLASSES.contains(jdkClass);
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public byte @Nullable [] transform(
            @Nullable ClassLoader loader, @Nullable String name, Class<?> old, ProtectionDomain domain, byte[] bytes) {
        try {
            if (loader == null || loader == ClassLoader.getPlatformClassLoader()) {
                return name != null && isRewritten(name) ? Rewriter.rewrite(bytes, ofJdk) : null;
            }
            return Rewriter.rewrite(bytes, ofPrograms);
        } catch (RuntimeException failure) {
            // The JVM would ignore the exception, and run the class in real time.
            System.err.println("cannot rewrite " + name + ": " + failure);
            Runtime.getRuntime().halt(1);
            return null;
        }
    }
}
