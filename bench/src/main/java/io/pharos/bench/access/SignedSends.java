package io.pharos.bench.access;

import io.pharos.bench.load.ClientFrames;
import io.pharos.bench.load.Frame;
import io.pharos.bench.load.Generator;
import io.pharos.bench.load.Link;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.Signatures;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FrameCodec;
import io.pharos.protocol.frame.MalformedFrame;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends of 1 KiB, each signed by the next of some users. A signature covers the message's key, so the frames are made in
 * advance and repeat.
 */
final class SignedSends implements Generator.Traffic {
    static final int QUEUES = 8;
    private static final int FRAMES = 10_000;

    private final Frame[] frames = new Frame[FRAMES];
    private final AtomicLong stored = new AtomicLong();

    SignedSends(String topic, List<Credential> users) {
        for (int i = 0; i < FRAMES; i++) {
            Command send = decode(ClientFrames.send(topic, i % QUEUES));
            ExtFields fields = Signatures.signed(send.ext(), send.body(), users.get(i % users.size()));
            StringJoiner members = new StringJoiner(",");
            fields.forEach((name, value) -> members.add(
                    "\"" + name + "\":\"" + value.replace("\1", "\\u0001").replace("\2", "\\u0002") + "\""));
            frames[i] = Frame.of(send.code(), members.toString(), Json.bytes(send.body()));
        }
    }

    private static Command decode(Frame frame) {
        try {
            return FrameCodec.decode(
                    ByteBuffer.wrap(frame.bytes()).position(Integer.BYTES).slice());
        } catch (MalformedFrame malformed) {
            throw new IllegalStateException(malformed);
        }
    }

    /** The number of accepted messages. Thread-safe. */
    long stored() {
        return stored.get();
    }

    @Override
    public Frame next(Link link, int opaque) {
        return frames[opaque % FRAMES];
    }

    @Override
    public void check(Link link, int code, int opaque, byte[] bytes, int bodyAt, int bodyLength) throws IOException {
        if (code == ResponseCode.SUCCESS) {
            stored.incrementAndGet();
        } else if (code != ResponseCode.SYSTEM_BUSY) {
            throw new IOException("a send was rejected with code " + code);
        }
    }
}
