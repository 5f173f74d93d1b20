package io.pharos.app;

import java.net.InetSocketAddress;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Parses the console's {@code [ADDRESS:]PORT}. Unlike a server's, the address defaults to loopback. */
final class ConsoleAddress {
    private static final int MAX_PORT = 65_535;

    private ConsoleAddress() {}

    static InetSocketAddress parse(String option, String text, CommandLine line) {
        int colon = text.lastIndexOf(':');
        String port = text.substring(colon + 1);
        if (colon == 0 || text.contains("/") || !port.matches("\\d{1,5}") || Integer.parseInt(port) > MAX_PORT) {
            throw new ParameterException(
                    line, option + " [" + text + "] must be PORT or ADDRESS:PORT, with a port from 0 to " + MAX_PORT);
        }
        return new InetSocketAddress(colon < 0 ? "127.0.0.1" : text.substring(0, colon), Integer.parseInt(port));
    }
}
