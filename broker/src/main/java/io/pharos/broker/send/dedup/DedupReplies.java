package io.pharos.broker.send.dedup;

import io.pharos.broker.core.message.Send;
import io.pharos.broker.core.message.StoreResponses;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.store.Appended;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** The send responses of a topic with a deduplication window. */
record DedupReplies(Send send, long windowMillis) {

    /** For a request without duplicates. */
    Reply fresh(Reply stored) {
        return new Reply(
                stored.code(), stored.remark(), withWindow(stored.ext()).build(), Command.NO_BODY);
    }

    /** The first receipt again. */
    Reply repeated(Original first, @Nullable String recallHandle) {
        SendMessage.Answer header = send.header(
                first.messageId(send), first.queueId(), first.record().queueOffset(), first.uniqueKey(), recallHandle);
        return reply(first.code(), header, List.of(receipt(first)));
    }

    /**
     * For a batch with duplicates. The ordinary fields can name only the first message's position.
     *
     * @param appended null if no message was new
     */
    Reply mixed(DuplicateCheck verdict, @Nullable Appended appended) {
        StringJoiner ids = new StringJoiner(",");
        List<Deduplication.Receipt> receipts = new ArrayList<>(verdict.size());
        int code = appended == null ? ResponseCode.SUCCESS : StoreResponses.codeOf(appended);
        for (int i = 0; i < verdict.size(); i++) {
            Original first = verdict.original(i);
            if (first != null) {
                ids.add(first.messageId(send));
                receipts.add(receipt(first));
                code = code == ResponseCode.SUCCESS ? first.code() : code;
            } else {
                int position = verdict.position(i);
                Message message = verdict.fresh().get(position);
                String key = MessageProperties.get(message.properties(), MessageProperties.UNIQUE_KEY);
                ids.add(send.messageId(Objects.requireNonNull(appended).physicalOffset(position)));
                receipts.add(new Deduplication.Receipt(
                        message.queueId(), appended.queueOffset() + position, Objects.requireNonNullElse(key, "")));
            }
        }
        Deduplication.Receipt head = receipts.get(0);
        SendMessage.Answer header = send.header(ids.toString(), head.queueId(), head.queueOffset(), null, null);
        return reply(code, header, receipts);
    }

    private static Deduplication.Receipt receipt(Original first) {
        return new Deduplication.Receipt(
                first.queueId(),
                first.isWaiting() ? -1 : first.record().queueOffset(),
                Objects.requireNonNullElse(first.uniqueKey(), ""));
    }

    private Reply reply(int code, SendMessage.Answer header, List<Deduplication.Receipt> receipts) {
        ExtFields fields = withWindow(header.toExt())
                .put(Deduplication.RECEIPTS_FIELD, Deduplication.encodeReceipts(receipts))
                .build();
        return new Reply(code, StoreResponses.remarkOf(code), fields, Command.NO_BODY);
    }

    private ExtFields.Builder withWindow(ExtFields fields) {
        ExtFields.Builder all = ExtFields.builder();
        fields.forEach(all::put);
        return all.put(Deduplication.WINDOW_FIELD, windowMillis);
    }
}
