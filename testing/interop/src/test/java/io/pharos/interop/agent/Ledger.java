package io.pharos.interop.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.util.Arrays;
import java.util.stream.Collectors;

/**
 * A file of one line of URL-encoded words per event, which survives the end of the process by {@code kill -9}. Safe for
 * use by several threads.
 */
final class Ledger {
    private final FileOutputStream out;

    Ledger(String file) throws IOException {
        out = new FileOutputStream(file, true);
    }

    /** Adds the present time and the given words. */
    void add(Object... words) {
        String line = Arrays.stream(words)
                .map(word -> URLEncoder.encode(String.valueOf(word), UTF_8))
                .collect(Collectors.joining(" ", System.currentTimeMillis() + " ", "\n"));
        byte[] bytes = line.getBytes(UTF_8);
        try {
            synchronized (out) {
                out.write(bytes);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to a ledger", e);
        }
    }
}
