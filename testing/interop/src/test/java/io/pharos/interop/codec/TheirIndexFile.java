package io.pharos.interop.codec;

import io.pharos.interop.peer.Release;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** An index file opened with Apache RocketMQ's own class, in an isolated class loader. */
final class TheirIndexFile implements AutoCloseable {
    private final URLClassLoader classes;
    private final Object file;

    TheirIndexFile(Release release, Path path, int hashSlots, int entries)
            throws ReflectiveOperationException, IOException {
        List<URL> jars = new ArrayList<>();
        for (String jar : release.classpath().split(File.pathSeparator, -1)) {
            jars.add(Path.of(jar).toUri().toURL());
        }
        classes = new URLClassLoader(jars.toArray(new URL[0]), ClassLoader.getPlatformClassLoader());
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        // Its logging loads itself through the context class loader.
        thread.setContextClassLoader(classes);
        try {
            file = classes.loadClass("org.apache.rocketmq.store.index.IndexFile")
                    .getConstructor(String.class, int.class, int.class, long.class, long.class)
                    .newInstance(path.toString(), hashSlots, entries, 0L, 0L);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /** Loads the existing content of the file. */
    void load() throws ReflectiveOperationException {
        Object unused = call("load");
    }

    /** Adds a key, which is {@code topic#key}; false when the file is full. */
    boolean put(String key, long offset, long storeMillis) throws ReflectiveOperationException {
        return (boolean) call("putKey", key, offset, storeMillis);
    }

    /** Offsets of messages with a key, the last one first. */
    List<Long> find(String key, int max) throws ReflectiveOperationException {
        List<Long> found = new ArrayList<>();
        Object unused = call("selectPhyOffset", found, key, max, 0L, Long.MAX_VALUE);
        return found;
    }

    private Object call(String name, Object... arguments) throws ReflectiveOperationException {
        Method method = Stream.of(file.getClass().getMethods())
                .filter(one -> one.getName().equals(name))
                .findFirst()
                .orElseThrow();
        return method.invoke(file, arguments);
    }

    @Override
    public void close() throws ReflectiveOperationException, IOException {
        Object unused = call("flush");
        classes.close();
    }
}
