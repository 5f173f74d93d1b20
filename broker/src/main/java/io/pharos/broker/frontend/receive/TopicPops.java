package io.pharos.broker.frontend.receive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.broker.frontend.call.Brokers;
import io.pharos.broker.frontend.call.CallFailures;
import io.pharos.broker.frontend.call.FrontEndCaller;
import io.pharos.broker.frontend.call.Handles;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopLiteMessage;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PopNotification;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.pop.NamedPop;
import io.pharos.protocol.internal.pop.PushPop;
import io.pharos.protocol.internal.pull.BulkPop;
import io.pharos.protocol.message.MessageRecord;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The requests with which a client's receive reaches any one broker group of its topic. Its pops never wait, so that
 * nothing is leased to a receive that another broker group has served meanwhile.
 *
 * @param terms has no poll time
 * @param batchSize the most messages of a pop, which may exceed the limit of {@code terms}
 * @param lite replaces {@code terms} for a lite group; null for another
 * @param broadcast the client's topics if its group broadcasts; null for another
 */
public record TopicPops(
        Brokers brokers,
        FrontEndCaller caller,
        boolean isPush,
        PopMessage terms,
        int batchSize,
        @Nullable PopLiteMessage lite,
        @Nullable ConsumedTopics broadcast)
        implements TopicWatch.Notifier {

    private static final String NO_MESSAGE = "NO_MESSAGE_IN_QUEUE";

    /** Messages can be given back only if their response is read, also after their receive has gone on without it. */
    private static final long LATE_RESPONSE_MILLIS = 30_000;

    /** The response of the broker group that had messages. {@code release} must run once they are converted or given back. */
    public record Found(
            Reply reply, Function<MessageRecord, Handles.Receipt> receiptOf, long remaining, Runnable release) {}

    /** {@code maxPerName} limits the messages of one lite topic in a response. */
    public static TopicPops ofLiteGroup(
            Brokers brokers, FrontEndCaller caller, boolean isPush, PopMessage terms, int maxPerName) {
        String filter = Objects.requireNonNullElse(terms.expression(), "").strip();
        if (!filter.isEmpty() && !filter.equals("*")) {
            throw new RequestFailed(
                    ResponseCode.SUBSCRIPTION_PARSE_FAILED,
                    "a lite consumer receives all messages of its lite topics; use the filter *");
        }
        PopLiteMessage lite = new PopLiteMessage(
                caller.clientId(),
                terms.group(),
                terms.topic(),
                terms.maxMessages(),
                maxPerName,
                terms.invisibleMillis(),
                0,
                terms.bornMillis(),
                terms.attemptId(),
                false);
        return new TopicPops(brokers, caller, isPush, terms, terms.maxMessages(), lite, null);
    }

    /** Whether the group has become ordered since the receive began, so that these pops would break its order. */
    boolean isOutdated() {
        return !terms.ordered() && brokers.ordersQueues(terms.group());
    }

    /** The same client's requests for another of its topics. */
    TopicPops withSubscription(String topic, String expressionType, String expression) {
        PopMessage other = new PopMessage(
                terms.group(), topic, -1, 1, 0, 0, 0, false, expressionType, expression, terms.ordered(), null);
        return new TopicPops(brokers, caller, isPush, other, 1, null, broadcast);
    }

    /** The same requests with a lower limit. Not for a lite group. */
    public TopicPops withBatchSize(int size) {
        PopMessage fewer = new PopMessage(
                terms.group(),
                terms.topic(),
                terms.queueId(),
                Math.min(size, terms.maxMessages()),
                terms.invisibleMillis(),
                terms.pollMillis(),
                terms.bornMillis(),
                terms.fromOldest(),
                terms.expressionType(),
                terms.expression(),
                terms.ordered(),
                terms.attemptId());
        return new TopicPops(brokers, caller, isPush, fewer, size, null, broadcast);
    }

    TopicWatches.Key key() {
        Credential signer = caller.credential();
        String filter = terms.expressionType() + " " + terms.expression();
        return new TopicWatches.Key(
                terms.group(),
                terms.topic(),
                signer == null ? null : signer.accessKey(),
                terms.ordered(),
                // A push consumer asks every broker group, and acknowledges where it has received. That may soon be
                // gone.
                isPush && brokers.mayLeave(),
                lite != null || broadcast != null
                        ? caller.clientId()
                        : UUID.nameUUIDFromBytes(filter.getBytes(UTF_8)).toString());
    }

    /** Fails with {@link PopCodes#POLLING_TIMEOUT} if the broker group has no message. */
    CompletableFuture<Found> pop(String brokerName) {
        if (lite != null) {
            return call(caller, brokerName, marked(lite), LATE_RESPONSE_MILLIS)
                    .thenApply(
                            reply -> new Found(reply, record -> liteReceipt(reply, record, brokerName), 0, () -> {}));
        }
        boolean isLarge = batchSize > terms.maxMessages() && brokers.largePops().tryAcquire();
        Runnable release = isLarge ? brokers.largePops()::release : () -> {};
        return call(caller, brokerName, marked(named(terms, isLarge ? batchSize : 0)), LATE_RESPONSE_MILLIS)
                .thenApply(reply -> {
                    PopMessage.Answer answer = PopMessage.Answer.from(reply.ext());
                    return new Found(
                            reply,
                            record -> new Handles.Receipt(
                                    terms.group(),
                                    terms.topic(),
                                    BulkPop.receipt(answer, record, brokerName),
                                    record.physicalOffset()),
                            answer.remaining(),
                            release);
                })
                .whenComplete((found, failure) -> {
                    if (found == null) {
                        release.run();
                    }
                });
    }

    private Request marked(Request pop) {
        return isPush ? new PushPop(pop) : pop;
    }

    private Request named(Request request) {
        return named(request, 0);
    }

    private Request named(Request request, int size) {
        return new NamedPop(
                request,
                caller.clientId(),
                broadcast == null ? NamedPop.JUST_SUBSCRIBED : broadcast.ageMillis(terms.topic()),
                size,
                caller.isStateless());
    }

    private Handles.Receipt liteReceipt(Reply reply, MessageRecord record, String brokerName) {
        AckMessage ack = PopLiteMessage.Answer.from(reply.ext()).ack(terms.group(), record, brokerName);
        return new Handles.Receipt(terms.group(), ack.topic(), ack.receipt(), record.physicalOffset(), ack.liteTopic());
    }

    @Override
    public CompletableFuture<Boolean> await(String brokerName, long waitMillis) {
        // It serves other receives too, so it outlives this one.
        FrontEndCaller waiting = caller.detached();
        Request request = lite != null
                ? lite.waiting(waitMillis, true)
                : named(new PopNotification(terms.group(), terms.topic(), -1, waitMillis, 0, terms.ordered(), null));
        CompletableFuture<Boolean> hasMessages = call(waiting, brokerName, request, waitMillis)
                .thenApply(reply -> lite != null || hasMessages(reply))
                .exceptionallyCompose(failure -> isEmpty(failure)
                        ? CompletableFuture.completedFuture(false)
                        : CompletableFuture.failedFuture(failure));
        CompletableFuture<?> unused = hasMessages.whenComplete((result, failure) -> waiting.close());
        return hasMessages;
    }

    private static boolean hasMessages(Reply notification) {
        if (Boolean.parseBoolean(notification.ext().get("pollingFull"))) {
            throw new RequestFailed(
                    PopCodes.POLLING_FULL, "too many pops wait on a broker of this topic; raise its PHAROS_HEAP");
        }
        return Boolean.parseBoolean(notification.ext().get("hasMsg"));
    }

    private CompletableFuture<Reply> call(FrontEndCaller client, String brokerName, Request request, long waitMillis) {
        try {
            return brokers.call(client, brokerName, terms.topic(), request, Duration.ofMillis(waitMillis));
        } catch (RuntimeException refusal) {
            return CompletableFuture.failedFuture(refusal);
        }
    }

    /** The failure of a receive that has found no message. */
    public static RequestFailed empty() {
        return new RequestFailed(PopCodes.POLLING_TIMEOUT, NO_MESSAGE);
    }

    /** Describes the quota that has held back the messages of an empty pop or receive; null if none has. */
    public static @Nullable String quotaIn(@Nullable Throwable failure) {
        return failure != null
                        && CallFailures.causeOf(failure) instanceof RequestFailed empty
                        && isEmpty(empty)
                        && !empty.remark().equals(NO_MESSAGE)
                ? empty.remark()
                : null;
    }

    /** Whether a pop or a receive has found no message. */
    public static boolean isEmpty(@Nullable Throwable failure) {
        return CallFailures.isRefusal(failure, PopCodes.POLLING_TIMEOUT);
    }
}
