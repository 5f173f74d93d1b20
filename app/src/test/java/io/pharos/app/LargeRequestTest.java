package io.pharos.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.app.fixture.ServerProcess;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FrameCodec;
import io.pharos.protocol.frame.SerializeType;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.DataInputStream;
import java.io.EOFException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends maximum-size frames whose decoded parts would exhaust a broker's heap and so end its process. */
@Timeout(180)
@Tag(Tags.INTEGRATION)
class LargeRequestTest {
    private static final int HEART_BEAT = 34;
    private static final int MAX_OFFSET = 30;

    @TempDir
    private Path directory;

    @Test
    void brokerRejectsOversizedRequestsAndKeepsServing() throws Exception {
        int port = TestPorts.reserve();
        try (ServerProcess broker = ServerProcess.broker("127.0.0.1:" + port, directory)) {
            broker.untilReady();

            assertThat(responseTo(port, millionsOfFields())).isNull();
            assertThat(responseTo(port, request(HEART_BEAT, millionsOfTags())))
                    .extracting(Command::remark)
                    .asString()
                    .contains("a client may subscribe to 100000 tags in all");
            assertThat(responseTo(port, request(HEART_BEAT, hundredsOfThousandsOfGroups())))
                    .extracting(Command::remark)
                    .asString()
                    .contains("a client may name 2000 consumer groups");

            assertThat(responseTo(port, request(MAX_OFFSET, ""))).isNotNull();
            assertThat(broker.isAlive()).isTrue();
        }
    }

    private static byte[] millionsOfFields() {
        String start = "{\"code\":10,\"extFields\":{";
        String field = "\"a\":\"b\",";
        int count = (FrameCodec.DEFAULT_FRAME_LIMIT - 100) / field.length();
        byte[] header = (start + field.repeat(count) + "\"a\":\"b\"}}").getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(8 + header.length)
                .putInt(4 + header.length)
                .putInt(header.length)
                .put(header)
                .array();
    }

    /** Each subscription has the maximum number of tags. */
    private static String millionsOfTags() {
        StringBuilder tags = new StringBuilder("\"0\"");
        for (int i = 1; i < 4096; i++) {
            tags.append(",\"").append(Integer.toString(i, Character.MAX_RADIX)).append('"');
        }
        StringBuilder body = new StringBuilder(
                "{\"clientID\":\"c\",\"consumerDataSet\":[{\"groupName\":\"g\",\"subscriptionDataSet\":[");
        for (int i = 0; i < 600; i++) {
            body.append(i == 0 ? "" : ",").append("{\"topic\":\"t").append(i).append("\",\"tagsSet\":[");
            body.append(tags).append("]}");
        }
        return body.append("]}]}").toString();
    }

    private static String hundredsOfThousandsOfGroups() {
        StringBuilder body = new StringBuilder("{\"clientID\":\"c\",\"consumerDataSet\":[{\"groupName\":\"g\"}");
        for (int i = 0; body.length() < FrameCodec.DEFAULT_FRAME_LIMIT - 200; i++) {
            body.append(",{\"groupName\":\"").append(i).append("\"}");
        }
        return body.append("]}").toString();
    }

    private static byte[] request(int code, String body) {
        ByteBuffer bytes = ByteBuffer.wrap(body.getBytes(StandardCharsets.US_ASCII));
        return FrameCodec.encode(Command.request(code, 1, ExtFields.EMPTY, bytes), SerializeType.JSON);
    }

    /** Null when the connection is closed instead. */
    private static @Nullable Command responseTo(int port, byte[] request) throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(request);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] frame = in.readNBytes(in.readInt());
            return FrameCodec.decode(ByteBuffer.wrap(frame));
        } catch (SocketException | EOFException closed) {
            return null;
        }
    }
}
