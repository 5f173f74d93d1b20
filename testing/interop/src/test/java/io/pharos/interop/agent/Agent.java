package io.pharos.interop.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Arrays;
import java.util.List;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.impl.MQClientManager;
import org.jspecify.annotations.Nullable;

/**
 * The command loop of an agent. A command is one line of URL-encoded words. Its response is one line that starts with
 * {@value #MARK}, followed by {@code ok} or {@code failed} and URL-encoded words. Any other output comes from
 * libraries.
 */
final class Agent {
    static final String MARK = "@agent";

    /** On a loaded machine, the first route query of a JVM can exceed the default of 3 s and fail a consumer. */
    static final int REQUEST_TIMEOUT_MILLIS = 15_000;

    /** Executes an agent's commands. */
    interface Orders {
        /** Executes {@code words} and returns the words of the response. */
        List<String> carryOut(List<String> words) throws Exception;
    }

    private Agent() {}

    static void serve(Orders orders) throws IOException {
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, UTF_8);
        // Standard output is not read between commands, so a full pipe would block the threads that log to it.
        System.setOut(System.err);
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        respond(out, "ok", List.of());
        @Nullable String line = in.readLine();
        while (line != null) {
            List<String> words = Arrays.stream(line.split(" ", -1))
                    .map(word -> URLDecoder.decode(word, UTF_8))
                    .toList();
            try {
                respond(out, "ok", orders.carryOut(words));
            } catch (Exception e) {
                respond(out, "failed", List.of(String.valueOf(e)));
            }
            line = in.readLine();
        }
        Runtime.getRuntime().halt(0);
    }

    /** Gives a started client a new list of name servers, as Apache RocketMQ's address server does. */
    static void setNameServers(ClientConfig client, String addresses) {
        MQClientManager.getInstance()
                .getOrCreateMQClientInstance(client)
                .getMQClientAPIImpl()
                .updateNameServerAddressList(addresses);
    }

    private static void respond(PrintStream out, String outcome, List<String> words) {
        StringBuilder line = new StringBuilder(MARK).append(' ').append(outcome);
        for (String word : words) {
            line.append(' ').append(URLEncoder.encode(word, UTF_8));
        }
        out.println(line);
    }
}
