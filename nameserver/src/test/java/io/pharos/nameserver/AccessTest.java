package io.pharos.nameserver;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.protocol.extension.LiftFence;
import io.pharos.protocol.extension.SetFence;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.FrameCodec;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.frame.SerializeType;
import io.pharos.protocol.namesrv.AddWritePermission;
import io.pharos.protocol.namesrv.DeleteKvConfig;
import io.pharos.protocol.namesrv.DeleteTopic;
import io.pharos.protocol.namesrv.GetKvConfig;
import io.pharos.protocol.namesrv.GetNamesrvConfig;
import io.pharos.protocol.namesrv.PutKvConfig;
import io.pharos.protocol.namesrv.UpdateNamesrvConfig;
import io.pharos.protocol.namesrv.WipeWritePermission;
import io.pharos.server.config.InvalidConfig;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests access control over sockets. A PROXY protocol header simulates a peer on another host. */
class AccessTest {
    private static final String FROM_REMOTE = "PROXY TCP4 192.0.2.7 127.0.0.1 4711 9876\r\n";
    private static final String FROM_LOOPBACK = "PROXY TCP4 127.0.0.1 127.0.0.1 4711 9876\r\n";
    private static final String FROM_UNKNOWN = "PROXY UNKNOWN\r\n";
    private static final List<Request> CHANGES = List.of(
            new PutKvConfig("space", "key", "evil"),
            new DeleteKvConfig("space", "key"),
            new WipeWritePermission("a"),
            new AddWritePermission("a"),
            new DeleteTopic("orders", null),
            new UpdateNamesrvConfig(ByteBuffer.wrap("enableTopicList=false".getBytes(US_ASCII))),
            new SetFence(null, "a", null, "evil", null),
            new LiftFence(null, "a", null, null));

    @TempDir
    private Path directory;

    @Test
    void nothingCanBeChangedFromAnotherHostUnlessItIsListed() throws Exception {
        try (NameServerRig rig = new NameServerRig(directory)) {
            rig.start();
            RevisionTest.register(rig);
            assertThat(rig.call(new PutKvConfig("space", "key", "good")).code()).isZero();
            for (Request change : CHANGES) {
                Command response = call(rig, FROM_REMOTE, change);
                String name = change.spec().name();
                assertThat(response.code()).as(name).isEqualTo(ResponseCode.NO_PERMISSION);
                assertThat(response.remark())
                        .startsWith(name + " refused: 192.0.2.7:4711 is not among the addresses that may send it "
                                + "(operatorAllow=127.0.0.0/8;::1)")
                        .contains("add the address to operatorAllow");
            }
            assertThat(rig.metric("pharos_requests_not_allowed_total")).isEqualTo(CHANGES.size());
            assertThat(rig.call(new GetKvConfig("space", "key")).ext().get("value"))
                    .isEqualTo("good");
            assertThat(rig.metric("pharos_fences")).isZero();
        }
        try (NameServerRig rig = new NameServerRig(directory, "operatorAllow", "127.0.0.1;192.0.2.0/24")) {
            rig.start();
            RevisionTest.register(rig);
            for (Request change : CHANGES) {
                assertThat(call(rig, FROM_REMOTE, change).code())
                        .as(change.spec().name())
                        .isZero();
            }
        }
    }

    @Test
    void forgedOrHiddenSourceGrantsNoAccess() throws Exception {
        // The socket's own address is not in the list, whatever the PROXY header says.
        try (NameServerRig rig = new NameServerRig(directory, "operatorAllow", "192.0.2.7")) {
            rig.start();
            PutKvConfig put = new PutKvConfig("space", "key", "value");
            assertThat(call(rig, FROM_REMOTE, put).code()).isEqualTo(ResponseCode.NO_PERMISSION);
            assertThat(call(rig, FROM_REMOTE, put).remark())
                    .contains("127.0.0.1, the proxy of 192.0.2.7:4711, is not among");
        }
        try (NameServerRig rig = new NameServerRig(directory)) {
            rig.start();
            PutKvConfig put = new PutKvConfig("space", "key", "value");
            assertThat(call(rig, FROM_UNKNOWN, put).code()).isEqualTo(ResponseCode.NO_PERMISSION);
            assertThat(call(rig, FROM_LOOPBACK, put).code()).isZero();
            assertThat(call(rig, "", put).code()).isZero();
        }
    }

    @Test
    void onlyListedProxiesMaySendProxyHeaders() throws Exception {
        try (NameServerRig rig = new NameServerRig(directory, "proxyAllow", "10.1.2.3")) {
            rig.start();
            assertThatThrownBy(() -> call(rig, FROM_REMOTE, new GetNamesrvConfig()))
                    .isInstanceOf(IOException.class);
            assertThat(call(rig, "", new GetNamesrvConfig()).code()).isZero();
            assertThat(rig.metric("pharos_connections_refused_total", "reason", "proxy"))
                    .isEqualTo(1);
        }
        assertThatThrownBy(() -> NameServerConfig.reader()
                        .flags(Map.of("dataDir", directory.toString(), "proxyAllow", "haproxy"))
                        .build())
                .isInstanceOf(InvalidConfig.class)
                .hasMessageContaining("proxyAllow: [haproxy] is no address or network");
    }

    @Test
    void readingStaysOpenAndCanBeClosed() throws Exception {
        try (NameServerRig rig = new NameServerRig(directory)) {
            rig.start();
            assertThat(call(rig, FROM_REMOTE, new GetNamesrvConfig()).code()).isZero();
        }
        try (NameServerRig rig = new NameServerRig(directory, "clientAllow", "127.0.0.0/8")) {
            rig.start();
            assertThat(call(rig, FROM_REMOTE, new GetNamesrvConfig()).code()).isEqualTo(ResponseCode.NO_PERMISSION);
            assertThat(rig.call(new GetNamesrvConfig()).code()).isZero();
        }
    }

    /** An allowed request does not authorize the next request on the same connection. */
    @Test
    void eachRequestIsCheckedSeparately() throws Exception {
        try (NameServerRig rig = new NameServerRig(directory)) {
            rig.start();
            try (Socket socket = connect(rig, FROM_REMOTE)) {
                assertThat(exchange(socket, new GetNamesrvConfig()).code()).isZero();
                assertThat(exchange(socket, new PutKvConfig("space", "key", "value"))
                                .code())
                        .isEqualTo(ResponseCode.NO_PERMISSION);
            }
        }
    }

    @Test
    void invalidAddressEntryFailsStartup() {
        assertThatThrownBy(() -> NameServerConfig.reader()
                        .flags(Map.of("dataDir", directory.toString(), "operatorAllow", "10.0.0.0/8;admin-host"))
                        .build())
                .isInstanceOf(InvalidConfig.class)
                .hasMessageContaining("operatorAllow: [admin-host] is no address or network");
    }

    private static Command call(NameServerRig rig, String header, Request request) throws Exception {
        try (Socket socket = connect(rig, header)) {
            return exchange(socket, request);
        }
    }

    private static Socket connect(NameServerRig rig, String header) throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), rig.server().port());
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write(header.getBytes(US_ASCII));
        return socket;
    }

    private static Command exchange(Socket socket, Request request) throws Exception {
        Command command = Command.request(request.spec().code(), 1, request.toExt(), request.body());
        socket.getOutputStream().write(FrameCodec.encode(command, SerializeType.JSON));
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] frame = in.readNBytes(in.readInt());
        return FrameCodec.decode(ByteBuffer.wrap(frame));
    }
}
