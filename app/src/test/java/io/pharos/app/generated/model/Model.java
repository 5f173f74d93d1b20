package io.pharos.app.generated.model;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What the manual promises, as sequential code that knows no class of the product. Where the manual permits several
 * results, the model accepts any of them and adopts it.
 */
public final class Model {
    private final SortedMap<String, Topic> topics = new TreeMap<>();
    private final SortedMap<String, Group> groups = new TreeMap<>();
    private final DeferredMessages deferred = new DeferredMessages();
    private final List<Send> sends = new ArrayList<>();
    private final long startMillis;
    private final AtomicLong now;

    /** The topics and groups that have a quota, as resources such as {@code Topic:orders}. */
    private final SortedSet<String> quotas = new TreeSet<>();

    private final Lanes lanes = new Lanes();
    private User user;
    private LiteGroup liteGroup;
    private int messages;

    public Model(long startMillis) {
        this.startMillis = startMillis;
        now = new AtomicLong(startMillis);
    }

    public static long minutes(long count) {
        return Duration.ofMinutes(count).toMillis();
    }

    /** The wall time, also of the servers. It stands still unless a step advances it. Thread-safe. */
    public long now() {
        return now.get();
    }

    public long elapsedMinutes() {
        return (now() - startMillis) / minutes(1);
    }

    public void advance(long millis) {
        now.addAndGet(millis);
    }

    public Message newMessage() {
        return new Message(++messages);
    }

    public Collection<Topic> topics() {
        return topics.values();
    }

    public Collection<Group> groups() {
        return groups.values();
    }

    /** Null if there is none of that name. */
    public Topic topic(String name) {
        return topics.get(name);
    }

    /** Null if there is none of that name. */
    public Group group(String name) {
        return groups.get(name);
    }

    /** Null if there is none of that name. */
    public Queue queue(QueueRef ref) {
        return topics.containsKey(ref.topic()) ? topic(ref.topic()).queue(ref) : null;
    }

    /** False once its topic is deleted, also if that is created again. */
    public boolean exists(Queue queue) {
        return queue.equals(queue(queue.ref()));
    }

    public SortedSet<String> quotas() {
        return quotas;
    }

    /** The only normal user; null until it is created. */
    public User user() {
        return user;
    }

    public void createUser(String secret) {
        user = new User(secret, user);
    }

    /** The only group of lite topics; null until it is created. */
    public LiteGroup liteGroup() {
        return liteGroup;
    }

    public void createLiteGroup(boolean withNewParent, boolean exclusive, int maxRetries) {
        liteGroup = new LiteGroup(withNewParent ? null : liteGroup, exclusive, maxRetries);
    }

    /** The next owner of a name gets neither its quota nor the rights for it. */
    private void release(String resource) {
        quotas.remove(resource);
        if (user != null) {
            user.deleted(resource);
        }
    }

    public Lanes lanes() {
        return lanes;
    }

    public DeferredMessages deferred() {
        return deferred;
    }

    /** The sends so far, the newest first. */
    public List<Send> sends() {
        return sends;
    }

    public void createTopic(String name, Topic.Settings settings, Collection<String> brokers) {
        Topic topic = new Topic(name, settings);
        brokers.forEach(broker -> topic.extendTo(broker, now()));
        topics.put(name, topic);
        // Running consumers have subscribed to its name, and any of their requests may tell a broker.
        groups().stream()
                .filter(group -> !group.members().isEmpty())
                .forEach(group -> group.subscribed(topic, List.of(), true, now()));
    }

    /** Gives a topic the queues that it lacks on a broker group, and its consumer groups the offsets there. */
    public void extend(Topic topic, String broker) {
        if (!topic.brokers().contains(broker)) {
            keysMoved(topic);
        }
        topic.extendTo(broker, now());
        groups().forEach(group -> group.extended(topic, broker, now()));
    }

    public void resize(Topic topic, int queues) {
        if (queues != topic.settings().queues()) {
            keysMoved(topic);
            groups().forEach(Group::mayHaveForgottenRuns);
        }
        topic.change(topic.settings().withQueues(queues), now());
    }

    /** A command has moved its keys, or has prepared for that. */
    public void keysMoved(Topic topic) {
        topic.keysMoved(groups().stream().anyMatch(group -> group.keyLimit() == 1), now());
    }

    /** A broker group has left with all that it has stored. */
    public void removeBroker(String broker) {
        topics().forEach(topic -> topic.removeFrom(broker));
        groups().forEach(group -> group.brokerRemoved(broker));
        deferred.brokerRemoved(broker);
        sends.removeIf(send -> send.queue().broker().equals(broker));
    }

    public void deleteTopic(String name) {
        Topic topic = topics.remove(name);
        release("Topic:" + name);
        deferred.deleted(topic);
        groups().forEach(group -> group.deleted(topic));
    }

    /** Removes a queue's messages before an offset, for all groups. */
    public void purge(Queue queue, long before) {
        queue.purge(before);
        groups().forEach(group -> group.purged(queue));
    }

    public void createGroup(String name, Group.Application application, int maxRetries) {
        groups.put(name, new Group(name, application, maxRetries));
    }

    public void deleteGroup(String name) {
        groups.remove(name);
        release("Group:" + name);
    }

    /** Checks the response to a send. */
    public void sent(Send send, Send.Receipt receipt) {
        sends.add(0, send);
        Queue queue = queue(send.queue());
        if (!topic(send.queue().topic())
                .admit(send, receipt, now(), ref -> queue(ref).first())) {
            return;
        }
        if (send.timing() == Send.Timing.NOW) {
            Rule.SEND.expect("the queue", receipt.queueId(), send.queue().id());
            Rule.SEND.expect("the offset", receipt.offset(), queue.end());
            send.messages().forEach(message -> queue.append(message, now()));
        } else {
            deferred.add(new Deferred(send, receipt, topic(send.queue().topic()), now()));
        }
    }

    /** A new timer with a name. It is never repeated, because a repeat would be sent without the name. */
    public void sentNamed(Send send, Send.Receipt receipt, String name, boolean replaced) {
        sent(send, receipt);
        sends.remove(send);
        deferred.nameLatest(name, replaced);
    }

    /** Checks the response to a send that is no repeat, whatever its id. Only the first message of an id is recognized, so none is repeated later. */
    public void sentAnew(Send send, Send.Receipt receipt) {
        Queue queue = queue(send.queue());
        Rule.DEDUPLICATION.expect(
                "the place of the message",
                List.of((long) receipt.queueId(), receipt.offset()),
                List.of((long) send.queue().id(), queue.end()));
        queue.append(send.messages().get(0), now());
        sends.removeIf(earlier -> earlier.messages().equals(send.messages()));
    }

    /** A disaster has cost a queue its messages from an offset on. The topic must have no deduplication. */
    public void lose(Queue queue, long from) {
        queue.truncate(from);
        groups().forEach(group -> group.truncated(queue));
    }
}
