package io.pharos.remoting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.pharos.protocol.frame.MalformedFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How incomplete frames count against the budget that all connections share. */
class FrameAssemblerTest {
    private static final int BODY = 1 << 20;
    private static final int BUDGET = 256 * 1024;

    private final ByteBufAllocator allocator = new UnpooledByteBufAllocator(false);
    private final ByteBudget budget = new ByteBudget(BUDGET);
    private final List<Integer> frames = new ArrayList<>();
    private final List<FrameAssembler> open = new ArrayList<>();

    @AfterEach
    void nothingIsLeftReserved() {
        open.forEach(FrameAssembler::release);
        assertThat(budget.used()).isZero();
    }

    private FrameAssembler assembler() {
        FrameAssembler assembler = new FrameAssembler(allocator, 16 << 20, budget);
        open.add(assembler);
        return assembler;
    }

    private boolean receive(ByteBuf owner, ByteBuffer frame) {
        assertThat(owner.refCnt()).isPositive();
        frames.add(frame.remaining());
        return true;
    }

    private ByteBuf start() {
        return allocator.buffer(4).writeInt(BODY);
    }

    private ByteBuf part(int size) {
        return allocator.buffer(size).writeZero(size);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 511, 2048, 15_000, 65_536})
    void budgetAppliesToPartsOfAnySize(int size) throws Exception {
        FrameAssembler assembler = assembler();
        assembler.add(start(), this::receive);
        assertThatThrownBy(() -> {
                    for (int sent = 0; sent + size < BODY; sent += size) {
                        assembler.add(part(size), this::receive);
                        assertThat(budget.used()).isGreaterThanOrEqualTo(sent + size - 16 * 1024);
                    }
                })
                .isInstanceOf(MalformedFrame.class)
                .hasMessageContaining("used up");
        assertThat(budget.used()).isLessThanOrEqualTo(BUDGET);
    }

    @Test
    void peersShareTheBudgetAndReleaseTheirShare() throws Exception {
        List<FrameAssembler> peers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            FrameAssembler peer = assembler();
            peers.add(peer);
            peer.add(start(), this::receive);
            peer.add(part(60_000), this::receive);
        }
        FrameAssembler late = assembler();
        late.add(start(), this::receive);
        assertThatThrownBy(() -> late.add(part(60_000), this::receive)).isInstanceOf(MalformedFrame.class);
        peers.get(0).release();
        FrameAssembler later = assembler();
        later.add(start(), this::receive);
        later.add(part(60_000), this::receive);
        assertThat(frames).isEmpty();
    }

    @Test
    void completeFrameReleasesItsShare() throws Exception {
        FrameAssembler assembler = assembler();
        for (int i = 0; i < 3; i++) {
            ByteBuf head = allocator.buffer(4).writeInt(200_000);
            assembler.add(head, this::receive);
            for (int sent = 0; sent < 200_000; sent += 50_000) {
                assembler.add(part(50_000), this::receive);
            }
            assertThat(budget.used()).isZero();
        }
        assertThat(frames).containsExactly(200_000, 200_000, 200_000);
    }

    @Test
    void aFewBytesOfAFrameAreNotCounted() throws Exception {
        FrameAssembler assembler = assembler();
        assembler.add(start(), this::receive);
        assembler.add(part(10_000), this::receive);
        assertThat(budget.used()).isZero();
    }

    @Test
    void smallPendingRequestRetainsNoLargeBuffer() throws Exception {
        List<ByteBuf> kept = new ArrayList<>();
        ByteBuf read = allocator.buffer(256 * 1024).writeInt(100).writeZero(100);
        assembler().add(read, (owner, frame) -> {
            assertThat(frame.remaining()).isEqualTo(100);
            return kept.add(owner.retain());
        });
        assertThat(read.refCnt()).isZero();
        assertThat(kept).hasSize(1);
        assertThat(kept.get(0).capacity()).isLessThanOrEqualTo(512);
        kept.forEach(ByteBuf::release);
    }

    @Test
    void pausedReadsCountAgainstTheBudget() throws Exception {
        FrameAssembler assembler = assembler();
        int size = 50_000;
        for (int i = 1; i <= 5; i++) {
            assembler.add(frame(size), (owner, frame) -> false);
            assertThat(budget.used()).isEqualTo((i - 1L) * (size + 4));
        }
        assembler.resume((owner, frame) -> false);
        assertThat(budget.used()).as("one less waits").isEqualTo(3L * (size + 4));
        assembler.resume(this::receive);
        assertThat(budget.used()).isZero();
        assertThat(frames).containsExactly(size, size, size);

        assertThatThrownBy(() -> {
                    for (int i = 0; i < 10; i++) {
                        assembler.add(frame(size), (owner, frame) -> false);
                    }
                })
                .isInstanceOf(MalformedFrame.class);
        assertThat(budget.used()).isPositive().isLessThanOrEqualTo(BUDGET);
    }

    private ByteBuf frame(int size) {
        return allocator.buffer(4 + size).writeInt(size).writeZero(size);
    }
}
