package io.pharos.broker.client.session;

import io.pharos.remoting.Connection;
import java.util.concurrent.CompletionStage;

/** Receives the events and outgoing calls of the client registry. No lock is held when a method is called. */
public interface ClientEvents {

    /** Notifies a member that its group has changed, so that it rebalances. */
    void tell(Member member, String group);

    /** Sends a liveness probe. Completes on any response, or exceptionally if the connection closes. */
    CompletionStage<?> ask(Connection connection);

    /** Called when a member has joined a group. */
    void joined(String group, Member member);

    /** Called when a member has left a group. */
    void left(String group, Member member, Leaving reason);

    /** Called when a member's subscriptions differ from those of an existing member. */
    void differs(String group, Member member, Member existingMember);

    /**
     * Called when a registered client id is also used on another live connection.
     *
     * @param consequence the effect of the duplicate, as part of a sentence
     */
    void duplicate(String clientId, Connection existing, Connection duplicate, String consequence);
}
