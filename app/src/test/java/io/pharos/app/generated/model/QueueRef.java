package io.pharos.app.generated.model;

/** The name of a queue. After its topic is created again, it names another {@link Queue}. */
public record QueueRef(String topic, String broker, int id) {
    @Override
    public String toString() {
        return topic + "/" + broker + "/" + id;
    }
}
