package io.pharos.simulation.internal.agent;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Methods of the JDK, and the hooks that replace their calls. A hook takes the receiver as its first argument. */
final class Redirects {
    private final Map<String, Handle> hooks = new HashMap<>();

    private Redirects() {}

    /** For the JDK's own classes, which need virtual time but must see the virtual threads. */
    static Redirects ofJdk() throws ReflectiveOperationException {
        return new Redirects()
                .add(System.class, JdkHooks.class, "nanoTime", "currentTimeMillis")
                .add(ThreadLocalRandom.class, JdkHooks.class, "nextSeed")
                .add(Class.forName("java.lang.VirtualThread", false, null), JdkHooks.class, "schedule");
    }

    /** For the product and its libraries. */
    static Redirects ofPrograms() {
        return new Redirects()
                .add(System.class, TimeHooks.class, "nanoTime", "currentTimeMillis")
                .add(Instant.class, TimeHooks.class, "now")
                .add(CompletableFuture.class, TimeHooks.class, "orTimeout", "completeOnTimeout", "delayedExecutor")
                .add(UUID.class, RandomHooks.class, "randomUUID")
                .add(Collections.class, RandomHooks.class, "shuffle")
                .add(ProcessHandle.class, RandomHooks.class, "pid")
                .add(Math.class, RandomHooks.class, "random")
                .add(Thread.class, ThreadHooks.class, "currentThread")
                .add(LockSupport.class, ThreadHooks.class, "unpark")
                .add(FileChannel.class, DiskHooks.class, "open", "tryLock", "force")
                .add(MappedByteBuffer.class, DiskHooks.class, "force")
                .add(FileStore.class, DiskHooks.class, "getTotalSpace", "getUsableSpace", "getUnallocatedSpace")
                .add(Files.class, DiskHooks.class, "getFileStore", "getLastModifiedTime", "readString")
                .add(Files.class, DiskHooks.class, "newOutputStream", "write", "writeString", "copy")
                .add(Files.class, DiskHooks.class, "move", "delete", "deleteIfExists");
    }

    private Redirects add(Class<?> owner, Class<?> hookClass, String... names) {
        for (String name : names) {
            int before = hooks.size();
            for (Method original : owner.getDeclaredMethods()) {
                for (Method hook : hookClass.getMethods()) {
                    if (original.getName().equals(name) && replaces(hook, original)) {
                        hooks.put(
                                key(Type.getInternalName(owner), name, Type.getMethodDescriptor(original)),
                                new Handle(
                                        Opcodes.H_INVOKESTATIC,
                                        Type.getInternalName(hookClass),
                                        name,
                                        Type.getMethodDescriptor(hook),
                                        false));
                    }
                }
            }
            if (hooks.size() == before) {
                throw new IllegalStateException("no hook fits " + owner.getName() + "." + name);
            }
        }
        return this;
    }

    private static boolean replaces(Method hook, Method original) {
        Class<?>[] parameters = hook.getParameterTypes();
        int receivers = Modifier.isStatic(original.getModifiers()) ? 0 : 1;
        return hook.getName().equals(original.getName())
                && parameters.length == receivers + original.getParameterCount()
                && (receivers == 0 || parameters[0].isAssignableFrom(original.getDeclaringClass()))
                && Arrays.equals(
                        Arrays.copyOfRange(parameters, receivers, parameters.length), original.getParameterTypes());
    }

    @Nullable
    Handle hookFor(String owner, String name, String descriptor) {
        return owner.startsWith("java/") ? hooks.get(key(owner, name, descriptor)) : null;
    }

    private static String key(String owner, String name, String descriptor) {
        return owner + "." + name + descriptor;
    }
}
