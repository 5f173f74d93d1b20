package io.pharos.store.queue;

/** The retention rules of single topics, as the store applies them. Thread-safe, and no call blocks. */
public interface TopicExpiry {
    /** No topic has a retention of its own. */
    TopicExpiry NONE = new TopicExpiry() {
        @Override
        public long expiredBefore(String topic, int queueId) {
            return 0;
        }

        @Override
        public long minKeepMillis() {
            return 0;
        }
    };

    /** The queue offset before which messages have expired, even if the store still has them. */
    long expiredBefore(String topic, int queueId);

    /** How long the commit log is kept at least, unless the disk fills. */
    long minKeepMillis();
}
