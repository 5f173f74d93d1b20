package io.pharos.bench.load;

import java.io.IOException;

/** Messages spread over the queues of a topic, one or several in each request. */
public final class Sends implements Generator.Traffic {
    private static final int BUSY = 2;

    private final Frame[] frames;

    /** Where the number in each message's key begins, by queue. */
    private final int[][] numbersAt;

    private final int messages;
    private long stored;
    private long refused;

    /** @param messages in each request */
    public Sends(String topic, int queues, int messages) {
        this.messages = messages;
        frames = new Frame[queues];
        numbersAt = new int[queues][messages];
        for (int queue = 0; queue < queues; queue++) {
            frames[queue] =
                    messages == 1 ? ClientFrames.send(topic, queue) : ClientFrames.batch(topic, queue, messages);
            int separator = messages == 1 ? ClientFrames.ESCAPED : 1;
            int from = 0;
            for (int i = 0; i < messages; i++) {
                int key = frames[queue].indexOf(ClientFrames.KEY, from) + ClientFrames.KEY.length();
                numbersAt[queue][i] = key + separator + ClientFrames.NUMBER_IN_KEY;
                from = key;
            }
        }
    }

    /** The number of accepted messages. */
    public long stored() {
        return stored;
    }

    /** The number of messages that a busy broker rejected. */
    public long refused() {
        return refused;
    }

    @Override
    public Frame next(Link link, int opaque) {
        return frame(opaque);
    }

    /** Returns a request whose message keys contain the opaque. It is valid until the next call. */
    public Frame frame(int opaque) {
        int queue = opaque % frames.length;
        Frame frame = frames[queue];
        for (int at : numbersAt[queue]) {
            Frame.putDigits(frame.bytes(), at, ClientFrames.DIGITS, opaque);
        }
        return frame;
    }

    @Override
    public void check(Link link, int code, int opaque, byte[] bytes, int bodyAt, int bodyLength) throws IOException {
        if (code == 0) {
            stored += messages;
        } else if (code == BUSY) {
            refused += messages;
        } else {
            throw new IOException("a message was answered with code " + code);
        }
    }
}
