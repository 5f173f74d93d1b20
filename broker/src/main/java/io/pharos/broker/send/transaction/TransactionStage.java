package io.pharos.broker.send.transaction;

import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.message.Send;
import io.pharos.broker.core.message.SendChecks;
import io.pharos.broker.core.message.SendStage;
import io.pharos.broker.core.message.TimerFormat;
import io.pharos.broker.core.message.TransactionFormat;
import io.pharos.broker.send.timer.Timers;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Stores a transactional message as a half message. */
final class TransactionStage implements SendStage {
    private final Transactions transactions;
    private final Timers timers;
    private final DelayLevels levels;
    private final MemoryAccount memory;

    TransactionStage(Transactions transactions, Timers timers, DelayLevels levels, MemoryAccount memory) {
        this.transactions = transactions;
        this.timers = timers;
        this.levels = levels;
        this.memory = memory;
    }

    @Override
    public Position position() {
        return Position.TRANSACTION;
    }

    @Override
    public List<String> properties() {
        return List.of(MessageProperties.HALF);
    }

    @Override
    public boolean concerns(SendMessage request, TopicConfig topic) {
        return TransactionFormat.isPrepared(request.sysFlag());
    }

    @Override
    public Deferral deferral(String properties, int sysFlag) {
        return TransactionFormat.isHalf(properties, sysFlag) ? Deferral.TRANSACTIONAL : Deferral.NONE;
    }

    @Override
    public CompletionStage<Reply> store(List<Message> messages, Send send, Next next) {
        // The retry of a committed message still has the properties of its transaction.
        if (!send.isTransactional() || SendChecks.isRetry(send.topic())) {
            return next.store(messages);
        }
        Message message = messages.get(0);
        if (TimerFormat.isTimed(message.properties(), levels)) {
            // The timer starts at the commit, when a rejection could no longer reach the producer.
            long unused = timers.dueMillis(message);
        }
        timers.checkNotCancellation(message);
        memory.require(
                TransactionTable.RETAINED_PER_TRANSACTION,
                transactions.openIn(message.topic()) * TransactionTable.RETAINED_PER_TRANSACTION,
                ResponseCode.SERVICE_NOT_AVAILABLE,
                "the half message was not stored");
        return send.respond(transactions.prepare(message, send.request().producerGroup(), send.waitsForStore()));
    }
}
