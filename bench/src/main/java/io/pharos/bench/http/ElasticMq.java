package io.pharos.bench.http;

import io.pharos.bench.process.Machine;
import io.pharos.bench.process.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** ElasticMQ with its defaults, so without persistence. It is called with the JSON protocol of SQS. */
record ElasticMq(Process process, int port, Path home) implements QueueServer {
    static ElasticMq start(String classPath) throws IOException {
        int port = Machine.freePort();
        Path home = Files.createTempDirectory("elasticmq");
        List<String> options = List.of(
                "-Xms256m",
                "-Xmx2g",
                "-Drest-sqs.bind-hostname=127.0.0.1",
                "-Drest-sqs.bind-port=" + port,
                "-Drest-stats.enabled=false",
                "-Dnode-address.host=127.0.0.1",
                "-Dnode-address.port=" + port);
        List<String> command = Processes.java(options, classPath, "org.elasticmq.server.Main");
        return new ElasticMq(Processes.startUntil(") started in", command, home.resolve("output.log")), port, home);
    }

    @Override
    public String label() {
        return "ElasticMQ";
    }

    @Override
    public List<Long> pids() {
        return List.of(process.pid());
    }

    private static byte[] request(HttpLink link, String action, String fields) {
        return link.request(
                "/",
                "Content-Type: application/x-amz-json-1.0\r\nX-Amz-Target: AmazonSQS." + action + "\r\n",
                "{" + fields + "}");
    }

    private String urlField(String queue) {
        return "\"QueueUrl\":\"http://127.0.0.1:" + port + "/000000000000/" + queue + "\"";
    }

    private List<String> callOnce(String action, String fields, String result) throws IOException {
        try (HttpLink link = new HttpLink(port)) {
            return link.call(request(link, action, fields), result);
        }
    }

    @Override
    public void create(String queue) throws IOException {
        var unused = callOnce("CreateQueue", "\"QueueName\":\"" + queue + "\"", "QueueUrl");
    }

    @Override
    public Worker connect(String queue) throws IOException {
        HttpLink link = new HttpLink(port);
        String url = urlField(queue);
        byte[] send = request(link, "SendMessage", url + ",\"MessageBody\":\"" + BODY + "\"");
        byte[] receive = request(
                link,
                "ReceiveMessage",
                url + ",\"MaxNumberOfMessages\":" + RECEIVE_SIZE + ",\"VisibilityTimeout\":" + INVISIBLE_SECONDS);
        return new Worker() {
            @Override
            public void send() throws IOException {
                if (link.call(send, "MessageId").size() != 1) {
                    throw new IOException("a send got no id");
                }
            }

            @Override
            public int receiveAndAcknowledge() throws IOException {
                List<String> receipts = link.call(receive, "ReceiptHandle");
                String entries = IntStream.range(0, receipts.size())
                        .mapToObj(i -> "{\"Id\":\"" + i + "\",\"ReceiptHandle\":\"" + receipts.get(i) + "\"}")
                        .collect(Collectors.joining(",", url + ",\"Entries\":[", "]"));
                if (!receipts.isEmpty()
                        && !link.call(request(link, "DeleteMessageBatch", entries), "Code")
                                .isEmpty()) {
                    throw new IOException("an acknowledgement has failed");
                }
                return receipts.size();
            }

            @Override
            public void close() throws IOException {
                link.close();
            }
        };
    }

    @Override
    public void requireEmpty(String queue) throws IOException {
        for (String count : List.of("ApproximateNumberOfMessages", "ApproximateNumberOfMessagesNotVisible")) {
            List<String> left =
                    callOnce("GetQueueAttributes", urlField(queue) + ",\"AttributeNames\":[\"All\"]", count);
            if (!left.equals(List.of("0"))) {
                throw new IOException(count + " is " + left);
            }
        }
    }

    /** Its messages are on its heap. */
    @Override
    public void discard(String queue) throws IOException {
        var unused = callOnce("DeleteQueue", urlField(queue), "");
    }

    @Override
    public void close() throws IOException {
        Processes.kill(process);
        Machine.deleteTree(home);
    }
}
