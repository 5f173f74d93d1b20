package io.pharos.bench.micro;

import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FrameCodec;
import io.pharos.protocol.frame.MalformedFrame;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.SerializeType;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Measures decoding the headers of a route query and a send, and encoding a response header, in both formats. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 3, time = 1)
public class CodecBenchmark {
    private static final int BODY_BYTES = 1024;
    private static final Command QUERY =
            Command.request(105, 123_456_789, ExtFields.of("topic", "trade-order_created_00042"), Command.NO_BODY);

    private final ByteBuffer json = withoutLength(QUERY, SerializeType.JSON);
    private final ByteBuffer binary = withoutLength(QUERY, SerializeType.ROCKETMQ);
    private final ByteBuffer send = withoutLength(
            Command.request(SendMessage.SHORT.code(), 123_456_789, message().toExt(), ByteBuffer.allocate(BODY_BYTES)),
            SerializeType.JSON);
    private final Command response = Command.response(123_456_789, Reply.ok(new byte[6000]));

    private static SendMessage message() {
        String properties = "UNIQ_KEY\0017F0000010000000000000000000000001\2WAIT\1true\2TAGS\1TagA\2";
        return new SendMessage(
                SendMessage.Form.SHORT,
                "order-producers",
                "trade-order_created",
                "TBW102",
                4,
                3,
                0,
                1_790_000_000_000L,
                0,
                properties,
                0,
                false,
                null,
                false,
                Command.NO_BODY);
    }

    private static ByteBuffer withoutLength(Command command, SerializeType type) {
        byte[] frame = FrameCodec.encode(command, type);
        return ByteBuffer.wrap(frame, FrameCodec.LENGTH_FIELD, frame.length - FrameCodec.LENGTH_FIELD)
                .slice();
    }

    /** The route query of an Apache RocketMQ client. */
    @Benchmark
    public Command decodeJson() throws MalformedFrame {
        return FrameCodec.decode(json);
    }

    /** A query in the compact form. */
    @Benchmark
    public Command decodeBinary() throws MalformedFrame {
        return FrameCodec.decode(binary);
    }

    /** The send request of an Apache RocketMQ producer. */
    @Benchmark
    public SendMessage decodeSend() throws MalformedFrame {
        return SendMessage.SHORT.decode(FrameCodec.decode(send));
    }

    /** The part of a response before its body. */
    @Benchmark
    public byte[] encodeJsonHead() {
        return FrameCodec.encodeHead(response, SerializeType.JSON);
    }

    /** The same in the compact form. */
    @Benchmark
    public byte[] encodeBinaryHead() {
        return FrameCodec.encodeHead(response, SerializeType.ROCKETMQ);
    }
}
