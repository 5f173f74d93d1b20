package io.pharos.store.file;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the kernel to read pages of a mapped file in the background, with {@code madvise(MADV_WILLNEED)}. One thread can
 * so keep many requests at the disk. Thread-safe.
 *
 * <p>Java has no API for that alone: {@link MappedByteBuffer#load} also touches each page, which waits for the disk
 * and delays garbage collections. This class does nothing if the system has no {@code madvise}, or the JVM denies native
 * access.
 */
public final class PagePrefetch {
    private static final Logger LOG = LoggerFactory.getLogger(PagePrefetch.class);

    /** The same on Linux and macOS. */
    private static final int MADV_WILLNEED = 3;

    private static final @Nullable Kernel KERNEL = link();

    private record Kernel(MethodHandle madvise, int pageBytes) {}

    private PagePrefetch() {}

    private static @Nullable Kernel link() {
        try {
            return new Kernel(function("madvise", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT)), (int)
                    function("getpagesize", FunctionDescriptor.of(JAVA_INT)).invokeExact());
        } catch (Throwable unavailable) {
            LOG.info(
                    "cold reads are not prefetched; that needs Linux or macOS, and --enable-native-access=ALL-UNNAMED"
                            + " reason=[{}]",
                    unavailable.toString());
            return null;
        }
    }

    @SuppressWarnings("restricted") // The launcher enables native access.
    private static MethodHandle function(String name, FunctionDescriptor signature) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature);
    }

    /**
     * Starts to read a range, and does not wait for the data. A later read of the range reports any I/O error.
     *
     * @param map a mapping of a file, which has the whole range
     */
    public static void start(ByteBuffer map, int from, int bytes) {
        if (KERNEL == null) {
            return;
        }
        long address = MemorySegment.ofBuffer(map.slice(from, bytes)).address();
        long inPage = address % KERNEL.pageBytes;
        try {
            MemorySegment page = MemorySegment.ofAddress(address - inPage);
            if ((int) KERNEL.madvise.invokeExact(page, bytes + inPage, MADV_WILLNEED) != 0) {
                LOG.debug("prefetch refused by the kernel");
            }
        } catch (RuntimeException | Error failure) {
            throw failure;
        } catch (Throwable undeclared) {
            throw new IllegalStateException("prefetch failed", undeclared);
        } finally {
            Reference.reachabilityFence(map);
        }
    }
}
