package io.pharos.simulation.internal.agent;

import io.pharos.simulation.internal.network.IdleServerSocket;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Rewrites one class. It adds no member, so it can also rewrite classes of the JDK that are already loaded. */
final class Rewriter extends ClassVisitor {
    private static final String THREAD = "java/lang/Thread";
    private static final String THREAD_HOOKS = Type.getInternalName(ThreadHooks.class);
    private static final String RANDOM_HOOKS = Type.getInternalName(RandomHooks.class);
    private static final Map<String, String> SUBSTITUTES = Map.of(
            "java/net/ServerSocket", Type.getInternalName(IdleServerSocket.class),
            "java/util/Random", Type.getInternalName(RandomHooks.SeededRandom.class),
            "java/security/SecureRandom", Type.getInternalName(RandomHooks.SeededSecureRandom.class));
    private static final Set<String> THREAD_QUERIES =
            Set.of("isAlive", "isInterrupted", "getState", "getStackTrace", "join");

    /** The JDK gives {@code Set.of} and {@code Map.of} another order in each JVM, which would change each run. */
    private static final Map<String, Object> SALTS = Map.of("SALT32L", 0L, "REVERSE", 0);

    /** Fields and factories of singletons that have threads. A kill of one process would stop them for all. */
    private static final Set<String> SINGLETONS = Set.of(
            "io/netty/util/concurrent/GlobalEventExecutor.INSTANCE",
            "org/apache/ratis/thirdparty/io/netty/util/concurrent/GlobalEventExecutor.INSTANCE",
            "org/apache/ratis/thirdparty/io/grpc/internal/SharedResourceHolder.holder",
            "org/apache/ratis/util/TimeoutTimer.getInstance");

    private final String className;
    private final @Nullable String superName;
    private final Redirects redirects;
    private boolean changed;

    private Rewriter(ClassWriter writer, ClassReader reader, Redirects redirects) {
        super(Opcodes.ASM9, writer);
        className = reader.getClassName();
        superName = reader.getSuperName();
        this.redirects = redirects;
    }

    /** Returns null if the class needs no change. */
    static byte @Nullable [] rewrite(byte[] bytes, Redirects redirects) {
        ClassReader reader = new ClassReader(bytes);
        ClassWriter writer = new ClassWriter(reader, 0);
        Rewriter rewriter = new Rewriter(writer, reader, redirects);
        reader.accept(rewriter, 0);
        return rewriter.changed ? writer.toByteArray() : null;
    }

    @Override
    public MethodVisitor visitMethod(int access, String name, String descriptor, String signature, String[] thrown) {
        return new Code(super.visitMethod(access, name, descriptor, signature, thrown), name, descriptor);
    }

    private final class Code extends MethodVisitor {
        private final String method;
        private final String methodDescriptor;

        Code(MethodVisitor next, String method, String methodDescriptor) {
            super(Opcodes.ASM9, next);
            this.method = method;
            this.methodDescriptor = methodDescriptor;
        }

        @Override
        public void visitCode() {
            super.visitCode();
            if (className.equals(THREAD) && (method.equals("start") || method.equals("interrupt"))) {
                returnIfHookHandles(0, "(Ljava/lang/Thread;)Z");
            } else if (className.equals(THREAD) && THREAD_QUERIES.contains(method)) {
                super.visitVarInsn(Opcodes.ALOAD, 0);
                call(THREAD_HOOKS, "actual", "(Ljava/lang/Thread;)Ljava/lang/Thread;");
                super.visitVarInsn(Opcodes.ASTORE, 0);
            } else if (className.equals("java/util/concurrent/ForkJoinPool")
                    && (method + methodDescriptor).equals("execute(Ljava/lang/Runnable;)V")) {
                returnIfHookHandles(1, "(Ljava/lang/Runnable;)Z");
            } else if (className.equals("java/lang/VirtualThread") && method.equals("unblockVirtualThreads")) {
                // The simulator does that itself, so that no real thread decides when a simulated one runs.
                changed = true;
                super.visitInsn(Opcodes.ICONST_1);
                returnIfTrue();
            } else if (isInitializerOfProgram()) {
                call(RANDOM_HOOKS, "enterInitializer", "()V");
            }
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode == Opcodes.RETURN && isInitializerOfProgram()) {
                call(RANDOM_HOOKS, "leaveInitializer", "()V");
            }
            super.visitInsn(opcode);
        }

        private boolean isInitializerOfProgram() {
            return method.equals("<clinit>") && !className.startsWith("java/");
        }

        private void returnIfHookHandles(int variable, String descriptor) {
            super.visitVarInsn(Opcodes.ALOAD, variable);
            call(THREAD_HOOKS, method, descriptor);
            returnIfTrue();
        }

        private void returnIfTrue() {
            Label original = new Label();
            super.visitJumpInsn(Opcodes.IFEQ, original);
            super.visitInsn(Opcodes.RETURN);
            super.visitLabel(original);
            super.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
            super.visitInsn(Opcodes.NOP);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            Handle hook = redirects.hookFor(owner, name, descriptor);
            if (hook != null && opcode != Opcodes.INVOKESPECIAL) {
                call(hook.getOwner(), hook.getName(), hook.getDesc());
                return;
            }
            String actualOwner = name.equals("<init>") ? substitute(owner) : owner;
            super.visitMethodInsn(opcode, actualOwner, name, descriptor, isInterface);
            if (opcode == Opcodes.INVOKESTATIC) {
                localize(owner, name);
            }
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            Object[] redirected = arguments.clone();
            for (int i = 0; i < redirected.length; i++) {
                // A method reference, such as System::nanoTime.
                if (redirected[i] instanceof Handle target) {
                    Handle hook = redirects.hookFor(target.getOwner(), target.getName(), target.getDesc());
                    redirected[i] = hook == null ? target : hook;
                    changed |= hook != null;
                }
            }
            super.visitInvokeDynamicInsn(name, descriptor, bootstrap, redirected);
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            if (opcode != Opcodes.GETSTATIC) {
                super.visitFieldInsn(opcode, owner, name, descriptor);
            } else if (owner.equals("java/util/ImmutableCollections") && SALTS.containsKey(name)) {
                changed = true;
                super.visitLdcInsn(SALTS.get(name));
            } else {
                super.visitFieldInsn(opcode, owner, name, descriptor);
                localize(owner, name);
            }
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            super.visitTypeInsn(opcode, opcode == Opcodes.NEW ? substitute(type) : type);
        }

        private String substitute(String type) {
            // A subclass must still call the constructor of its own superclass.
            String substitute = type.equals(superName) ? type : SUBSTITUTES.getOrDefault(type, type);
            changed |= !substitute.equals(type);
            return substitute;
        }

        private void localize(String owner, String name) {
            if (SINGLETONS.contains(owner + "." + name)) {
                call(THREAD_HOOKS, "perProcess", "(Ljava/lang/Object;)Ljava/lang/Object;");
                super.visitTypeInsn(Opcodes.CHECKCAST, owner);
            }
        }

        private void call(String owner, String name, String descriptor) {
            changed = true;
            super.visitMethodInsn(Opcodes.INVOKESTATIC, owner, name, descriptor, false);
        }
    }
}
