package io.pharos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WriteCoalescerTest {
    private final EmbeddedChannel channel = new EmbeddedChannel(new WriteCoalescer());

    private static ByteBuf bytes(String text) {
        return Unpooled.copiedBuffer(text, StandardCharsets.UTF_8);
    }

    @Test
    void smallWritesAreJoinedInOrderAndSucceedAtTheFlush() {
        String large = "x".repeat(5_000);
        List<ChannelFuture> writes = Stream.of("a", "b", large, "", "c")
                .map(text -> channel.write(bytes(text)))
                .toList();
        assertThat(writes).noneMatch(ChannelFuture::isDone);

        channel.flush();

        assertThat(writes).allMatch(ChannelFuture::isSuccess);
        assertThat(channel.outboundMessages())
                .map(written -> ((ByteBuf) written).toString(StandardCharsets.UTF_8))
                .containsExactly("ab", large, "c");
        channel.finishAndReleaseAll();
    }

    @Test
    void lostConnectionFailsAndReleasesPendingWrites() {
        ByteBuf pending = bytes("a");
        ChannelFuture write = channel.write(pending);

        var unused = channel.pipeline().firstContext().close();
        channel.runPendingTasks();

        assertThat(write.cause()).isInstanceOf(ClosedChannelException.class);
        assertThat(pending.refCnt()).isZero();
    }
}
