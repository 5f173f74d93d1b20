package io.pharos.store.batch;

import io.pharos.protocol.message.BatchBody;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A valid batch that its producer has packed as a batch topic stores it.
 *
 * @param members the uncompressed batch
 * @param addedProperties the broker's properties, which follow those of each member
 */
public record SentBatch(StoredBody asSent, ByteBuffer members, String addedProperties) {
    /** Whether a reader of this batch would get exactly these bodies, flags and properties. */
    boolean holds(List<Message> messages) {
        List<BatchBody.Part> parts = BatchBody.parts(members);
        if (parts.size() != messages.size()) {
            return false;
        }
        for (int i = 0; i < parts.size(); i++) {
            BatchBody.Part part = parts.get(i);
            Message message = messages.get(i);
            StringBuilder properties = MessageProperties.open(part.properties(), addedProperties.length())
                    .append(addedProperties);
            if (part.flag() != message.flag()
                    || !message.properties().contentEquals(properties)
                    || !part.body().equals(message.body())) {
                return false;
            }
        }
        return true;
    }
}
