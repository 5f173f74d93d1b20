package io.pharos.store.file;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.ref.Reference;
import java.nio.Buffer;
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
 * and delays garbage collections. This class calls its native part, and does nothing if the JVM denies that.
 */
public final class PagePrefetch {
    private static final Logger LOG = LoggerFactory.getLogger(PagePrefetch.class);
    private static final @Nullable JdkAccess JDK = findAccess();

    private record JdkAccess(MethodHandle address, MethodHandle advise, int pageBytes) {}

    private PagePrefetch() {}

    private static @Nullable JdkAccess findAccess() {
        try {
            MethodHandles.Lookup nio = MethodHandles.privateLookupIn(Buffer.class, MethodHandles.lookup());
            Class<?> utils = nio.findClass("java.nio.MappedMemoryUtils");
            MethodHandle pageSize =
                    nio.findStatic(nio.findClass("java.nio.Bits"), "pageSize", MethodType.methodType(int.class));
            return new JdkAccess(
                    nio.findGetter(Buffer.class, "address", long.class),
                    MethodHandles.privateLookupIn(utils, MethodHandles.lookup())
                            .findStatic(utils, "load0", MethodType.methodType(void.class, long.class, long.class)),
                    (int) pageSize.invokeExact());
        } catch (Throwable denied) {
            LOG.info(
                    "cold reads are not prefetched; start Java with --add-opens java.base/java.nio=ALL-UNNAMED"
                            + " reason=[{}]",
                    denied.toString());
            return null;
        }
    }

    /**
     * Starts to read a range, and does not wait for the data. A later read of the range reports any I/O error.
     *
     * @param map a mapping of a file, which has the whole range
     */
    public static void start(ByteBuffer map, int from, int bytes) {
        if (JDK == null) {
            return;
        }
        try {
            long address = (long) JDK.address.invokeExact((Buffer) map) + from;
            long inPage = address % JDK.pageBytes;
            JDK.advise.invokeExact(address - inPage, bytes + inPage);
        } catch (IOException refused) {
            LOG.debug("prefetch refused by the kernel", refused);
        } catch (RuntimeException | Error failure) {
            throw failure;
        } catch (Throwable undeclared) {
            throw new IllegalStateException("prefetch failed", undeclared);
        } finally {
            Reference.reachabilityFence(map);
        }
    }
}
