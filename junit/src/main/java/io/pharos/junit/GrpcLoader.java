package io.pharos.junit;

import io.pharos.broker.frontend.bridge.BrokerCore;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Loads the gRPC front end with its own copies of its libraries, which this module's jar contains. Apache RocketMQ's Java
 * SDK has classes with the same names as the API's, so the two cannot share a class path.
 */
final class GrpcLoader extends URLClassLoader {
    private static final String LIBRARIES = "grpc/";
    private static final String FRONT_END = "io.pharos.grpc.";

    /** Never taken from the application, which may have other versions. */
    private static final List<String> OWN_PACKAGES = List.of("apache.rocketmq.", "io.grpc.", "com.google.protobuf.");

    static {
        registerAsParallelCapable();
    }

    private GrpcLoader(List<URL> jars) {
        super("pharos-grpc", jars.toArray(URL[]::new), GrpcLoader.class.getClassLoader());
    }

    /** Copies the libraries to a new directory. */
    static GrpcLoader unpack(Path directory) throws IOException {
        requireNetty42();
        Files.createDirectory(directory);
        List<URL> jars = new ArrayList<>();
        for (String name : libraries()) {
            Path jar = Files.write(directory.resolve(name), read(LIBRARIES + name));
            jars.add(jar.toUri().toURL());
        }
        return new GrpcLoader(jars);
    }

    /** The names of the bundled jars. */
    static List<String> libraries() throws IOException {
        return Stream.of(new String(read(LIBRARIES + "index"), StandardCharsets.UTF_8).split(",", -1))
                .map(path -> path.substring(path.lastIndexOf('/') + 1).strip())
                .toList();
    }

    private static byte[] read(String resource) throws IOException {
        try (InputStream bytes = GrpcLoader.class.getResourceAsStream(resource)) {
            if (bytes == null) {
                throw new IOException("the jar of pharos-junit lacks " + resource + "; build it with Maven");
            }
            return bytes.readAllBytes();
        }
    }

    /** The front end shares its connections' classes with the broker. */
    private static void requireNetty42() throws IOException {
        if (GrpcLoader.class.getResource("/io/netty/channel/MultiThreadIoEventLoopGroup.class") == null) {
            throw new IOException(
                    "gRPC needs Netty 4.2, and the tests have 4.1; with Spring Boot 3, set netty.version to a 4.2 release");
        }
    }

    /** Serves gRPC on a free port until the broker stops, and returns that port. */
    int serve(BrokerCore broker) throws IOException {
        try {
            loadClass(FRONT_END + "GrpcPort")
                    .getMethod("open", BrokerCore.class, int.class)
                    .invoke(null, broker, 0);
        } catch (ReflectiveOperationException failure) {
            Throwable cause = failure instanceof InvocationTargetException ? failure.getCause() : failure;
            throw new IOException("the gRPC port was not opened: " + cause, cause);
        }
        broker.whenUsable().join();
        int port = broker.grpcEndpoint("").port();
        if (port == 0) {
            throw new IOException("the gRPC server did not start; see its log");
        }
        return port;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            String file = name.replace('.', '/') + ".class";
            if (name.startsWith(FRONT_END)) {
                return defineCopy(name, file);
            }
            return findResource(file) != null || OWN_PACKAGES.stream().anyMatch(name::startsWith)
                    ? findClass(name)
                    : super.loadClass(name, resolve);
        }
    }

    private Class<?> defineCopy(String name, String file) throws ClassNotFoundException {
        try {
            byte[] bytes = read("/" + file);
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException missing) {
            throw new ClassNotFoundException(name, missing);
        }
    }
}
