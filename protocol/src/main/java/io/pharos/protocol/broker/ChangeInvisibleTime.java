package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * CHANGE_MESSAGE_INVISIBLETIME (200053): sets when a popped message is delivered again.
 *
 * <p>Responses: 0 with {@link Answer}; 13; 17; 29; 208. Source: Apache RocketMQ's {@code
 * ChangeInvisibleTimeRequestHeader}.
 *
 * @param delivery names the message as its acknowledgement would
 * @param invisibleMillis from now
 * @param suspend whether the next delivery does not count as a retry
 */
public record ChangeInvisibleTime(AckMessage delivery, long invisibleMillis, boolean suspend) implements Request {
    public static final RequestSpec<ChangeInvisibleTime> SPEC =
            new RequestSpec<>(200_053, "CHANGE_MESSAGE_INVISIBLETIME", ChangeInvisibleTime::decode);

    private static ChangeInvisibleTime decode(Command command) {
        FieldReader fields = new FieldReader(SPEC.name(), command.ext());
        return new ChangeInvisibleTime(
                AckMessage.read(fields),
                fields.number("invisibleTime", Long.MIN_VALUE, Long.MAX_VALUE),
                fields.flag("suspend"));
    }

    @Override
    public RequestSpec<ChangeInvisibleTime> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return delivery.fields()
                .put("invisibleTime", invisibleMillis)
                .put("suspend", suspend)
                .build();
    }

    /** Header of the response: the parts of the receipt to use from now on. */
    public record Answer(long popTime, long invisibleMillis, int reviveQueueId) {
        public ExtFields toExt() {
            return ExtFields.builder()
                    .put("popTime", popTime)
                    .put("invisibleTime", invisibleMillis)
                    .put("reviveQid", reviveQueueId)
                    .build();
        }

        public static Answer from(ExtFields ext) {
            PopMessage.Answer same = PopMessage.Answer.from(ext);
            return new Answer(same.popTime(), same.invisibleMillis(), same.reviveQueueId());
        }

        /** The receipt that replaces an older one. */
        public PopReceipt renew(PopReceipt old) {
            return new PopReceipt(
                    old.offset(),
                    popTime,
                    invisibleMillis,
                    reviveQueueId,
                    old.retryFlag(),
                    old.brokerName(),
                    old.queueId(),
                    old.offset());
        }
    }
}
