package io.pharos.bench;

import java.io.IOException;

/** Consumers that read the queues of a topic from the first message to the last, again and again; one pull in flight each. */
final class Pulls implements Generator.Traffic {
    private final Frame[] frames;
    private final long[] offsets;
    private final long[] ends;
    private final int consumers;

    /** Which of its queues a consumer reads now. */
    private final int[] queues;

    private long messages;

    /**
     * Starts at the beginning of each queue.
     *
     * @param ends the offset after the last message of each queue; the queue count is a multiple of the consumer count
     */
    Pulls(String topic, long[] ends, int consumers) {
        this.ends = ends.clone();
        this.consumers = consumers;
        frames = new Frame[ends.length];
        offsets = new long[ends.length];
        queues = new int[consumers];
        for (int queue = 0; queue < ends.length; queue++) {
            frames[queue] = ClientFrames.pull(topic, queue);
        }
        for (int consumer = 0; consumer < consumers; consumer++) {
            queues[consumer] = consumer;
        }
    }

    /** The number of messages read so far. */
    long messages() {
        return messages;
    }

    @Override
    public Frame next(Link link, int opaque) {
        int queue = (queues[link.index()] + consumers) % frames.length;
        queues[link.index()] = queue;
        ClientFrames.putOffset(frames[queue], offsets[queue]);
        return frames[queue];
    }

    @Override
    public void check(Link link, int code, int opaque, byte[] bytes, int bodyAt, int bodyLength) throws IOException {
        int queue = queues[link.index()];
        int count = code == 0 ? PulledRecords.walk(bytes, bodyAt, bodyLength, offsets[queue], (body, at) -> {}) : 0;
        if (count == 0) {
            throw new IOException("a pull at offset " + offsets[queue] + " was answered with code " + code);
        }
        messages += count;
        offsets[queue] += count;
        if (offsets[queue] >= ends[queue]) {
            offsets[queue] = 0;
        }
    }
}
