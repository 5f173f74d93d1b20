package io.pharos.app.generated.model;

/**
 * A message as a consumer has received it.
 *
 * @param queue where it is stored, which for a retry is a retry topic
 * @param handle what the consumer needs to acknowledge it or to send it back; the model only keeps it
 */
public record Delivery(Message message, QueueRef queue, long offset, int retries, String handle) {
    public boolean isFromRetryTopic() {
        return queue.topic().startsWith("%RETRY%");
    }

    @Override
    public String toString() {
        return message + "@" + offset + (retries == 0 ? "" : " (retry " + retries + ")");
    }
}
