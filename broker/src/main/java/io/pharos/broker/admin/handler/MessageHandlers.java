package io.pharos.broker.admin.handler;

import static io.pharos.remoting.Handler.answering;

import io.pharos.broker.storage.store.MessageLookup;
import io.pharos.broker.storage.store.MessageLookup.Scope;
import io.pharos.protocol.broker.QueryMessage;
import io.pharos.protocol.broker.ViewMessageById;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.storage.UnsearchedTier;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.remoting.RequestTable;
import io.pharos.store.KeyMatches;
import io.pharos.store.KeyQuery;
import io.pharos.store.MessageStore;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Handles queries for messages by key, tag or id. */
final class MessageHandlers {
    /** The maximum results of a query by unique key: Apache RocketMQ's {@code defaultQueryMaxNum}. */
    private static final int MAX_UNIQUE_KEY_RESULTS = 32;

    private final MessageLookup lookup;
    private final IntSupplier maxMessages;

    /** {@code maxMessages} gives the current maximum number of messages that a query returns. */
    MessageHandlers(MessageStore store, IntSupplier maxMessages) {
        lookup = new MessageLookup(store);
        this.maxMessages = maxMessages;
    }

    /**
     * Registers the handlers.
     *
     * @param admin runs the requests that read from disk
     */
    void enter(RequestTable.Builder table, Executor admin) {
        table.on(admin, QueryMessage.SPEC, answering((request, on) -> reading(() -> byKey(request))))
                .on(admin, ViewMessageById.SPEC, answering((request, on) -> reading(() -> byOffset(request))));
    }

    private static Reply reading(Supplier<Reply> read) {
        try {
            return read.get();
        } catch (UncheckedIOException failure) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR, "the message cannot be read now: " + failure.getMessage());
        }
    }

    private Reply byKey(QueryMessage request) {
        int limit = Math.min(maxMessages.getAsInt(), request.unique() ? MAX_UNIQUE_KEY_RESULTS : request.maxNum());
        // If the broker's own limit applies, one more match shows that it has ended the search.
        boolean isCapped = !request.unique() && limit < request.maxNum();
        KeyQuery query = new KeyQuery(
                request.topic(),
                request.key(),
                QueryMessage.TAG.equals(request.indexType()),
                isCapped ? limit + 1 : limit,
                request.beginTimestamp(),
                request.endTimestamp());
        MessageLookup.Matches found = lookup.find(query, Scope.UNEXPIRED);
        List<MessageRecord> messages = found.messages();
        long unsearchedToMillis = found.unfiltered().unsearchedToMillis();
        if (isCapped && messages.size() > limit) {
            unsearchedToMillis = Math.max(unsearchedToMillis, messages.get(0).storeMillis());
            messages = messages.subList(1, messages.size());
        }
        ExtFields fields = fieldsOf(found.unfiltered(), unsearchedToMillis);
        if (messages.isEmpty()) {
            // Known clients show this text.
            return new Reply(
                    ResponseCode.QUERY_NOT_FOUND,
                    unsearchedToMillis < 0
                            ? "can not find message, maybe time range not correct"
                            : UnsearchedTier.describe(unsearchedToMillis),
                    fields,
                    Command.NO_BODY);
        }
        return Reply.ok(fields, joined(messages));
    }

    private static ExtFields fieldsOf(KeyMatches matches, long unsearchedToMillis) {
        ExtFields.Builder fields = ExtFields.builder();
        new QueryMessage.Answer(matches.indexedMillis(), matches.indexedOffset())
                .toExt()
                .forEach(fields::put);
        if (unsearchedToMillis >= 0) {
            fields.put(UnsearchedTier.FIELD, unsearchedToMillis);
        }
        return fields.build();
    }

    private static byte[] joined(List<MessageRecord> messages) {
        ByteBuffer all = ByteBuffer.allocate(
                messages.stream().mapToInt(MessageRecord::size).sum());
        messages.forEach(message -> all.put(message.bytes()));
        return all.array();
    }

    private Reply byOffset(ViewMessageById request) {
        MessageRecord message = lookup.at(request.offset(), Scope.UNEXPIRED)
                .orElseThrow(() -> new RequestFailed(
                        ResponseCode.SYSTEM_ERROR, "can not find message by the offset, " + request.offset()));
        return Reply.ok(joined(List.of(message)));
    }
}
