package io.pharos.client.error;

/** No running broker has the topic. */
public final class TopicNotFoundException extends PharosException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception for this topic. */
    public TopicNotFoundException(String topic) {
        super(
                "topic [" + topic
                        + "] does not exist on any running broker; check the name, or create it with 'pharos topic create "
                        + topic + "'; if a broker is just starting, try again",
                null);
    }
}
