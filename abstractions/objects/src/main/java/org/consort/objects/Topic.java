package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.Provisional;
import org.consort.Registration;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Transaction;

/**
 * Publishes messages to all subscribers in a group. Every subscriber gets them once, in the same order.
 *
 * <p>Messages are not kept for later subscribers. A subscriber that is slow, or whose member was excluded for a while,
 * catches up from the database's history: the last 65,536 writes or 64 MiB, of all tables. It never slows down
 * publishers. If it falls further behind, it is notified that it has {@linkplain Subscriber#missed missed} messages.
 *
 * <p>A message has at most 1.5 MiB. The {@linkplain org.consort.objects package} describes threads and errors.
 *
 * @param <T> the type of the messages
 */
public final class Topic<T> {

    static final String TABLE = "objects.topics";

    /**
     * The time to live of a message's row. It can be minimal, because subscribers read messages from the database's
     * history, not from the row.
     */
    private static final Duration ROW_LIFETIME = Duration.ofMillis(1);

    private final Table table;
    private final Key key;
    private final Codec<T> codec;

    /**
     * Receives the messages of a topic, one at a time.
     *
     * @param <T> the type of the messages
     */
    @FunctionalInterface
    public interface Subscriber<T> {

        /** Called for each message that is published on any member. */
        void onMessage(T message);

        /** Called when messages may have been missed at this point in the sequence. The gap is also logged. */
        default void missed() {}
    }

    private Topic(Table table, Key key, Codec<T> codec) {
        this.table = table;
        this.key = key;
        this.codec = requireNonNull(codec, "codec");
    }

    /** Returns the topic of this name, with a {@linkplain Codec#of(Class) built-in codec}. */
    public static <T> Topic<T> of(Group group, String name, Class<T> type) {
        return of(group, name, BuiltInCodec.of(group, type));
    }

    /** Returns the group's topic with the given name. */
    public static <T> Topic<T> of(Group group, String name, Codec<T> codec) {
        return new Topic<>(Table.of(group, TABLE), Table.key(name), codec);
    }

    /** Returns a view whose writes are {@linkplain DistributedMap#unfenced not fenced}. */
    public Topic<T> unfenced() {
        return new Topic<>(table.unfenced(), key, codec);
    }

    /** Publishes a message. Returns as soon as the group has ordered the message, without waiting for subscribers. */
    public void publish(T message) {
        Transaction.Builder steps = steps(encode(message));
        table.awaitWrites(key);
        table.commit(steps);
    }

    /**
     * Publishes a message without waiting for the group. The future completes when the group has ordered the message.
     * Subscribers get this node's messages to the topic in the order of the calls, so a message that the group refuses
     * is not retried once a later one may have been published. The {@linkplain org.consort.objects package} describes
     * the threads, limits and errors of asynchronous writes.
     */
    @Provisional
    public CompletableFuture<Void> publishAsync(T message) {
        byte[] bytes = encode(message);
        return table.session()
                .asyncWrites()
                .<Void>submit(table, new WriteBatch.Write(key, steps(bytes), bytes.length), row -> null);
    }

    private byte[] encode(T message) {
        return codec.encode(requireNonNull(message, "message"));
    }

    private Transaction.Builder steps(byte[] message) {
        return Transaction.builder().put(table.name(), key, message, ROW_LIFETIME);
    }

    /**
     * Calls a subscriber for each message that is published after this call, until the registration is closed. If this
     * node has not joined yet, the subscription begins when it joins.
     */
    public Registration subscribe(Subscriber<? super T> subscriber) {
        requireNonNull(subscriber, "subscriber");
        return Subscription.start(
                table,
                KeyRange.only(key),
                event -> event.row().ifPresent(row -> subscriber.onMessage(codec.decode(Table.bytes(row)))),
                subscriber::missed);
    }

    /**
     * Frees the topic's row at once. The row also expires by itself shortly after the last message, so an idle topic
     * costs nothing. Subscribers still get the messages that were published before, and stay subscribed.
     */
    public void delete() {
        table.deleteAll(KeyRange.only(key));
    }
}
