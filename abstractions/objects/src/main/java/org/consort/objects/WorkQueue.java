package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.database.CommitResult;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * A first-in, first-out queue whose items stay until a worker acknowledges them.
 *
 * <pre>{@code
 * WorkQueue<String> emails = WorkQueue.of(group, "emails", String.class);
 * emails.add("ada@example.com");
 * try (var item = emails.take()) {
 *     send(item.value());
 *     item.ack();
 * }
 * }</pre>
 *
 * <p>An item returns to its place in the queue if it is closed without an acknowledgement, or if its worker's member crashes, leaves or is excluded.
 * So each item is processed <em>at least once</em>. A worker that was paused may still be working on an item that another has taken since.
 *
 * <p>An item has at most 1.5 MiB. All queues of a group share the table {@code objects.queues}, which holds 1 GiB by default. The
 * {@linkplain org.consort.objects package} describes threads, timeouts and errors.
 *
 * @param <T> the type of the items
 */
public final class WorkQueue<T> {

    private static final Codec<Claim> CLAIM = Codec.of(Claim.class);

    /** On average, one of this many acknowledgements rewrites the barrier. */
    private static final int BARRIER_INTERVAL = 1024;

    private final Table table;
    private final Codec<T> codec;
    private final Key prefix;
    private final KeyRange claims;
    private volatile @Nullable Cursor cursor;

    /**
     * No claim is, or will ever be, before this key. The database keeps deleted rows for a while, and a scan from the start would pass over thousands.
     *
     * <p>An item's position is the revision that its producer had seen, so an item can appear before older ones. The barrier, the row with the key
     * {@link #prefix}, limits that: an add fails unless its producer has seen the barrier's last revision.
     *
     * @param member another incarnation may have the state of another history
     */
    private record Cursor(MemberId member, Key from) {}

    /**
     * The row that says who works on an item. It is separate from the item, whose value is therefore sent only once. It is written with the item and
     * keeps its size, so workers can drain a table that is full.
     *
     * @param incarnation of the worker's member; 0 if the item is free
     * @param nameHash of the worker's member
     * @param nonce tells apart the claims of one member
     */
    private record Claim(long incarnation, int nameHash, int attempt, long nonce) {

        static byte[] free(int attempts) {
            return CLAIM.encode(new Claim(0, 0, attempts, 0));
        }

        boolean isOf(MemberId member) {
            return member.incarnation() == incarnation && member.name().hashCode() == nameHash;
        }
    }

    WorkQueue(Table table, String name, Codec<T> codec) {
        this.table = table;
        this.codec = requireNonNull(codec, "codec");
        this.prefix = Table.prefix(name);
        this.claims = KeyRange.prefix(Table.append(prefix, new byte[] {'c'}));
    }

    /** Returns the queue of this name, with a {@linkplain Codec#of(Class) built-in codec}. */
    public static <T> WorkQueue<T> of(Group group, String name, Class<T> type) {
        return of(group, name, Codec.of(type));
    }

    /** Returns the queue of this name. */
    public static <T> WorkQueue<T> of(Group group, String name, Codec<T> codec) {
        return new WorkQueue<>(Table.of(group, "objects.queues"), name, codec);
    }

    /** Adds an item behind all items that were added before this call, on any member. */
    public void add(T value) {
        byte[] bytes = codec.encode(requireNonNull(value, "value"));
        Deadline deadline = Deadline.forRequest();
        Transaction.Builder steps;
        do {
            // After this read, the revision is greater than the position of every item whose add has completed.
            Optional<Row> barrier = table.read(prefix, deadline).orThrow();
            steps = barrier.isPresent()
                    ? Transaction.builder()
                            .ifRevision(table.name(), prefix, barrier.get().revision())
                    : Transaction.builder().ifAbsent(table.name(), prefix).put(table.name(), prefix, new byte[0]);
            Key claimKey = claimKey(table.database().revision(), UUID.randomUUID());
            steps.put(table.name(), claimKey, Claim.free(0)).put(table.name(), itemKey(claimKey), bytes);
        } while (!table.tryCommit(steps, deadline));
    }

    private Key claimKey(long revision, UUID unique) {
        return Table.append(
                claims.from(),
                ByteBuffer.allocate(3 * Long.BYTES)
                        .putLong(revision)
                        .putLong(unique.getMostSignificantBits())
                        .putLong(unique.getLeastSignificantBits())
                        .array());
    }

    /** Reads the claims of this node's replica, and advances the cursor. */
    private Iterator<Row> scanClaims(Deadline deadline) {
        Group group = table.session().group();
        MemberId self = group.self();
        if (!group.view().contains(self)) {
            // The node is rejoining. Its rows may be from a history that the group does not continue.
            return table.rows(claims, () -> deadline);
        }
        Cursor last = cursor;
        Key from = last != null && last.member().equals(self) ? last.from() : claims.from();
        // The barrier first: the scan then sees every item that is positioned before it.
        Key limit = claimKey(table.get(prefix, deadline).map(Row::revision).orElse(0L), new UUID(0, 0));
        Optional<Row> first = table.first(new KeyRange(from, claims.to()), deadline);
        cursor = new Cursor(
                self,
                first.map(Row::key).filter(key -> key.compareTo(limit) < 0).orElse(limit));
        return first.map(row -> table.rows(new KeyRange(row.key(), claims.to()), () -> deadline))
                .orElse(Collections.emptyIterator());
    }

    /** Takes the first item that no worker has. Waits for as long as it takes. */
    public Item take() throws InterruptedException {
        return poll(Deadline.interruptible(Long.MAX_VALUE)).orElseThrow();
    }

    /** Takes the first item that no worker has, or returns empty after the timeout. */
    public Optional<Item> poll(Duration timeout) throws InterruptedException {
        return poll(Deadline.interruptible(timeout));
    }

    /** The number of items that are not acknowledged, including those that workers have. Takes time in proportion to that number. */
    public long size() {
        var unused = table.read(prefix);
        return table.scan(claims, Deadline.forRequest()).count();
    }

    private Optional<Item> poll(Deadline deadline) throws InterruptedException {
        Deadline answers = deadline.withGrace();
        Optional<Item> item = Optional.empty();
        if (table.session().succeeded(table.read(prefix, answers))) {
            // Threads of this node would all claim the same item, and all but one would fail.
            Supplier<Optional<Item>> attempt = () -> inTurn("claim", answers, () -> claimFirst(answers));
            item = table.await(claims, Deadline.uninterruptible(0), attempt);
            if (item.isEmpty() && !deadline.isOver()) {
                // Only one of them watches the table, so that a change does not wake all.
                item = inTurn("wait", deadline, () -> table.await(claims, deadline, attempt));
            }
        }
        return Deadline.orInterrupted(item);
    }

    private Optional<Item> inTurn(String purpose, Deadline deadline, Supplier<Optional<Item>> action) {
        return table.session().inTurn(List.of(table.name(), prefix, purpose), deadline, action);
    }

    private Optional<Item> claimFirst(Deadline deadline) {
        Iterator<Row> rows = scanClaims(deadline);
        while (rows.hasNext() && !deadline.isOver()) {
            Row row = rows.next();
            Claim last = CLAIM.decode(Table.bytes(row));
            if (last.incarnation() == 0 || table.session().isGone(last::isOf)) {
                Optional<Item> item = claim(row, last.attempt(), deadline);
                if (item.isPresent()) {
                    return item;
                }
                // Another member was faster, and may have taken more items since this page was read.
                rows = scanClaims(deadline);
            }
        }
        return Optional.empty();
    }

    private Optional<Item> claim(Row row, int attempts, Deadline deadline) {
        Session session = table.session();
        MemberId self = session.group().self();
        Claim claim = new Claim(
                self.incarnation(),
                self.name().hashCode(),
                attempts + 1,
                ThreadLocalRandom.current().nextLong());
        Outcome<CommitResult> outcome = table.submit(
                Transaction.builder()
                        .ifRevision(table.name(), row.key(), row.revision())
                        .put(table.name(), row.key(), CLAIM.encode(claim))
                        .get(table.name(), itemKey(row.key())),
                deadline);
        // A claim in the name of an earlier incarnation would not keep other workers away.
        if (outcome instanceof Outcome.Unknown
                || outcome.isDone() && !session.group().self().equals(self)) {
            var unused = giveBack(row.key(), claim, attempts);
            return Optional.empty();
        }
        if (outcome.isRejected(DatabaseError.CONFLICT) || !session.succeeded(outcome)) {
            return Optional.empty();
        }
        return Optional.of(
                new Item(row.key(), claim, outcome.orThrow().rows().get(0).orElseThrow()));
    }

    private CompletableFuture<Void> giveBack(Key key, Claim claim, int attempts) {
        Transaction release = ifClaimed(key, claim)
                .put(table.name(), key, Claim.free(attempts))
                .build();
        return table.session().sendUntilAnswered(() -> table.database().submit(release));
    }

    private Transaction.Builder ifClaimed(Key key, Claim claim) {
        return Transaction.builder().ifValue(table.name(), key, CLAIM.encode(claim));
    }

    private Key itemKey(Key claimKey) {
        byte[] bytes = claimKey.bytes();
        bytes[prefix.length()] = 'i';
        return Key.of(bytes);
    }

    /** An item that a worker has taken. Close it after use. Any thread may use it, one at a time. */
    public final class Item implements AutoCloseable {

        private final Key claimKey;
        private final Claim claim;
        private final Row row;
        private volatile boolean isAcknowledged;

        private Item(Key claimKey, Claim claim, Row row) {
            this.claimKey = claimKey;
            this.claim = claim;
            this.row = row;
        }

        /** Decodes the value. If the codec throws, the item can still be acknowledged. */
        public T value() {
            return codec.decode(Table.bytes(row));
        }

        /** How often the item has been taken, including this time. Use it to give up on an item that fails again and again. */
        public int attempt() {
            return claim.attempt();
        }

        /**
         * Removes the item from the queue. Returns false if it was closed or another worker has taken it since, so that it may be processed twice.
         * Repeating a successful call returns true. After an {@link org.consort.OutcomeUnknownException}, false may also mean that the first call has
         * removed it.
         */
        public boolean ack() {
            if (!isAcknowledged) {
                Transaction.Builder removal = ifClaimed(claimKey, claim)
                        .delete(table.name(), claimKey)
                        .delete(table.name(), row.key());
                if (claim.nonce() % BARRIER_INTERVAL == 0) {
                    removal.put(table.name(), prefix, new byte[0]);
                }
                if (table.tryCommit(removal, Deadline.forRequest())) {
                    isAcknowledged = true;
                }
            }
            return isAcknowledged;
        }

        /** Returns the item to the queue, unless it was acknowledged. Waits as {@link DistributedLock#unlock} does. */
        @Override
        public void close() {
            if (!isAcknowledged) {
                table.session().awaitRelease(giveBack(claimKey, claim, claim.attempt()));
            }
        }
    }
}
