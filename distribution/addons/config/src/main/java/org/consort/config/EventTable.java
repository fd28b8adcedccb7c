package org.consort.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Registration;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.RowEvent;
import org.consort.database.Transaction;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/** Carries events to the other members. Each event overwrites one row, and members read the database's history. */
final class EventTable {

    /** {@code SecretTables} reserves this table for operators. */
    static final String TABLE = "osgi.events";

    /** The property that names the member at which a forwarded event was posted. */
    static final String MEMBER = "consort.member";

    /** The property that lists the keys that were not forwarded. */
    static final String OMITTED = "consort.omitted";

    private static final int FORMAT = 1;
    private static final Key KEY = Key.of("event");
    private static final Duration ROW_LIFETIME = Duration.ofMillis(1);

    private final Group group;
    private final Database database;
    private final Selection selection;

    EventTable(Group group, Selection selection) {
        this.group = group;
        this.database = group.get(Database.class);
        this.selection = selection;
    }

    /**
     * Forwards an event without blocking, unless it came from another member.
     *
     * @throws IllegalArgumentException if the event is too large
     */
    CompletableFuture<?> send(String topic, Map<String, Object> properties) {
        if (properties.containsKey(MEMBER)) {
            return CompletableFuture.completedFuture(topic);
        }
        return database.submit(Transaction.builder()
                .put(TABLE, KEY, encode(topic, properties, selection), ROW_LIFETIME)
                .build());
    }

    static byte[] encode(String topic, Map<String, Object> properties, Selection selection) {
        Map<String, Value> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        List<String> omitted = new ArrayList<>();
        new TreeMap<>(properties).forEach((key, object) -> {
            try {
                if (selection.isLocalKey(key) || values.putIfAbsent(key, Value.of(object)) != null) {
                    omitted.add(key);
                }
            } catch (IllegalArgumentException unsupportedType) {
                omitted.add(key);
            }
        });
        if (!omitted.isEmpty()) {
            values.put(OMITTED, new Value("String[]", omitted));
        }
        return new Values(values)
                .checked()
                .write(new ByteWriter().putByte(FORMAT).putText(topic))
                .toBytes();
    }

    /**
     * Passes the events of other members to a receiver, in the group's order.
     *
     * @param onLoss gets the reason whenever events may have been lost
     */
    Registration receive(BiConsumer<String, Map<String, Object>> receiver, Consumer<String> onLoss) {
        return database.watch(Watch.of(TABLE, KeyRange.only(KEY)), new WatchListener() {
            @Override
            public void changed(long revision, List<RowEvent> events) {
                try {
                    events.forEach(event -> event.row().ifPresent(row -> deliver(row, receiver)));
                } catch (MalformedException | IllegalArgumentException e) {
                    onLoss.accept("an event can't be read: " + e.getMessage());
                }
            }

            @Override
            public void compacted(long after, long to) {
                onLoss.accept("this node has missed more writes than the database's history keeps");
            }
        });
    }

    private void deliver(Row row, BiConsumer<String, Map<String, Object>> receiver) {
        String sender = row.writer().map(MemberId::name).orElse("");
        ByteReader in = ByteReader.of(row.value());
        in.check(in.getByte() == FORMAT, "it has a newer format: upgrade this node");
        String topic = in.getText();
        if (selection.sharesTopic(topic) && !sender.equals(group.self().name())) {
            Map<String, Object> properties = new TreeMap<>();
            Values.read(in).byKey().forEach((key, value) -> properties.put(key, value.toObject()));
            properties.put(MEMBER, sender);
            receiver.accept(topic, properties);
        }
    }
}
