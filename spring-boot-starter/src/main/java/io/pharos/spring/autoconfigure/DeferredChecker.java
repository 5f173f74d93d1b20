package io.pharos.spring.autoconfigure;

import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.producer.TransactionChecker;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;

/** Looks up the application's checker after all beans exist, so that the checker may depend on the template. */
final class DeferredChecker implements SmartInitializingSingleton {
    private final ObjectProvider<TransactionChecker> provider;
    private volatile @Nullable TransactionChecker checker;

    DeferredChecker(ObjectProvider<TransactionChecker> provider) {
        this.provider = provider;
    }

    @Override
    public void afterSingletonsInstantiated() {
        checker = provider.getIfAvailable();
    }

    /** A transaction that begins during the startup must be recorded too. */
    private TransactionChecker forSender() {
        TransactionChecker ready = checker;
        return ready == null ? provider.getObject() : ready;
    }

    /** Not this object, which would be a second bean of that type. */
    TransactionChecker asChecker() {
        return new TransactionChecker() {
            @Override
            public Outcome check(ReceivedMessage message) {
                return DeferredChecker.this.check(message);
            }

            @Override
            public Message beginning(Message message) {
                return forSender().beginning(message);
            }

            @Override
            public void begun(String transactionId) {
                forSender().begun(transactionId);
            }
        };
    }

    private TransactionChecker.Outcome check(ReceivedMessage message) {
        TransactionChecker ready = checker;
        if (ready == null) {
            // Unlike UNKNOWN, this has the producer ask again even if the startup outlasts the broker's checks.
            throw new IllegalStateException("the application is still starting; the check will be repeated");
        }
        return ready.check(message);
    }
}
