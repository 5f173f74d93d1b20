package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.SysFlag;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * END_TRANSACTION (37): a producer commits or rolls back a half message. Usually one-way.
 *
 * <p>Responses: 0; 1 if the transaction is not open or the fields do not match it; 11 on a slave; 604 if it was decided
 * otherwise, or its immunity time has passed. Source: Apache RocketMQ's {@code EndTransactionRequestHeader}.
 *
 * @param topic the message's real topic; null from 4.x clients
 * @param producerGroup must be the group of the half message
 * @param queueOffset of the half message in the half topic
 * @param physicalOffset of the half message in the commit log
 * @param decision {@code SysFlag.COMMIT}, {@code SysFlag.ROLLBACK}, or 0 for unknown
 * @param fromCheck whether it responds to a {@link CheckTransactionState}
 * @param messageId the message's unique key; empty if absent
 */
public record EndTransaction(
        @Nullable String topic,
        String producerGroup,
        long queueOffset,
        long physicalOffset,
        int decision,
        boolean fromCheck,
        String messageId)
        implements Request {
    public static final RequestSpec<EndTransaction> SPEC =
            new RequestSpec<>(37, "END_TRANSACTION", EndTransaction::decode);

    private static EndTransaction decode(Command command) {
        FieldReader fields = new FieldReader("END_TRANSACTION", command.ext());
        int decision = (int) fields.number("commitOrRollback", 0, SysFlag.ROLLBACK);
        if (decision != 0 && decision != SysFlag.COMMIT && decision != SysFlag.ROLLBACK) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "END_TRANSACTION: commitOrRollback is " + decision + "; use 8 (commit), 12 (rollback) or 0");
        }
        return new EndTransaction(
                fields.optionalText("topic"),
                fields.text("producerGroup"),
                fields.number("tranStateTableOffset", 0, Long.MAX_VALUE),
                fields.number("commitLogOffset", 0, Long.MAX_VALUE),
                decision,
                fields.flag("fromTransactionCheck"),
                Objects.requireNonNullElse(fields.optionalText("msgId"), ""));
    }

    @Override
    public RequestSpec<EndTransaction> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("topic", topic)
                .put("producerGroup", producerGroup)
                .put("tranStateTableOffset", queueOffset)
                .put("commitLogOffset", physicalOffset)
                .put("commitOrRollback", decision)
                .put("fromTransactionCheck", fromCheck)
                .put("msgId", messageId)
                .put("transactionId", messageId)
                .build();
    }
}
