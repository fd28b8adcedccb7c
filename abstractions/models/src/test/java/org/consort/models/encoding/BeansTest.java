package org.consort.models.encoding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.ByteBuffer;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.consort.spi.replication.TypeArguments;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Tests that a JavaBean is encoded like a record, and is refused if some of its state would be lost. */
// The beans are written like those of applications: with null, Date and concrete collections.
@SuppressWarnings({"NullAway", "JavaUtilDate", "NonApiType", "UnusedVariable", "UnusedMethod"})
public class BeansTest {

    private final PlainEncoding encoding = PlainEncoding.evolving(Optional.empty());

    abstract static class Entity<K> {
        private K id;

        public K getId() {
            return id;
        }

        public void setId(K id) {
            this.id = id;
        }
    }

    public static class Box<T> extends Entity<List<T>> {}

    public static class Order extends Entity<Long> {
        private boolean isPaid;
        private Date _due;
        private URI url;
        private HashMap<String, Order> parts;
        private List<String> notes;
        private transient int cached;

        public boolean isPaid() {
            return isPaid;
        }

        public Order setPaid(boolean paid) {
            isPaid = paid;
            return this;
        }

        public Date getDue() {
            return _due;
        }

        public void setDue(Date due) {
            _due = new Date(due.getTime());
        }

        public void setDue(String due) {
            throw new AssertionError(due);
        }

        public URI getURL() {
            return url;
        }

        public void setURL(URI url) {
            this.url = url;
        }

        public HashMap<String, Order> getParts() {
            return parts;
        }

        public void setParts(HashMap<String, Order> parts) {
            this.parts = parts;
        }

        public List<String> getNotes() {
            if (notes == null) {
                notes = new ArrayList<>();
            }
            return notes;
        }

        public String getSummary() {
            return "derived";
        }
    }

    record Same(Long id, boolean paid, Date due, URI URL, Map<String, Same> parts, ArrayList<String> notes) {}

    record Older(Long id) {}

    private static Same sample(Random random, int depth) {
        Map<String, Same> parts = new TreeMap<>(Collections.reverseOrder());
        for (int i = random.nextInt(depth + 1); i > 0; i--) {
            parts.put("part" + random.nextInt(100), sample(random, depth - 1));
        }
        return new Same(
                random.nextBoolean() ? null : random.nextLong(),
                random.nextBoolean(),
                random.nextBoolean() ? null : new Date(random.nextLong()),
                URI.create(random.nextBoolean() ? "" : "urn:order:" + random.nextInt()),
                parts,
                new ArrayList<>(Collections.nCopies(random.nextInt(3), "note")));
    }

    private static Order bean(Same same) {
        Order order = new Order().setPaid(same.paid());
        order.setId(same.id());
        Optional.ofNullable(same.due()).ifPresent(order::setDue);
        order.setURL(same.URL());
        order.setParts(new HashMap<>());
        same.parts().forEach((name, part) -> order.getParts().put(name, bean(part)));
        order.getNotes().addAll(same.notes());
        return order;
    }

    private static ByteBuffer bytes(PlainEncoding encoding, @Nullable Object value, Type type) throws IOException {
        encoding.check(type);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        encoding.write(value, type, out);
        return ByteBuffer.wrap(out.toByteArray());
    }

    private static void assertRefused(String cause, Executable action) {
        String message = assertThrows(IllegalArgumentException.class, action).getMessage();
        assertTrue(message.contains(cause), message);
    }

    @Test
    void bean_has_the_bytes_and_the_json_of_a_record_with_the_same_components() throws IOException {
        for (int seed = 0; seed < 50; seed++) {
            Same same = sample(new Random(seed), 3);
            Object json = JsonMapping.toJson(same, Same.class);
            for (PlainEncoding each : List.of(encoding, new PlainEncoding())) {
                ByteBuffer expected = bytes(each, same, Same.class);
                for (Object order : List.of(
                        bean(same),
                        each.read(expected.duplicate(), Order.class),
                        JsonMapping.fromJson(json, Order.class, "order"))) {
                    assertEquals(expected, bytes(each, order, Order.class), "seed " + seed);
                    assertEquals(json, JsonMapping.toJson(order, Order.class), "seed " + seed);
                }
                assertEquals(same, each.read(expected, Same.class), "seed " + seed);
            }
        }
    }

    @Test
    void bean_gains_and_loses_properties_like_a_record() throws IOException {
        Order order = (Order) encoding.read(bytes(encoding, new Older(7L), Older.class), Order.class);
        assertEquals(7L, order.getId());
        assertEquals(Map.of(), order.getParts());
        assertEquals(
                new Older(7L), encoding.readWhole(bytes(encoding, order, Order.class), Older.class, Components.ALL));

        order.setURL(URI.create(""));
        assertRefused(
                "'URL'", () -> encoding.readWhole(bytes(encoding, order, Order.class), Older.class, Components.ALL));
    }

    @Test
    void properties_can_be_selected_also_within_a_hash_map() throws IOException {
        Same same = new Same(1L, true, null, null, Map.of("a", sample(new Random(1), 0)), new ArrayList<>());
        Set<Integer> ids = new HashSet<>();
        Components.of("value", Same.class, ids::add);
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        encoding.write(bean(same), Order.class, out, Components.of("value", Order.class, ids::contains));

        assertEquals(same, encoding.read(ByteBuffer.wrap(out.toByteArray()), Same.class));
    }

    @Test
    void type_variables_are_resolved_through_superclasses() throws IOException {
        Type type = TypeArguments.parameterize(Box.class, List.of(Older.class));
        Box<Older> box = new Box<>();
        box.setId(List.of(new Older(3L)));

        assertEquals(box.getId(), ((Box<?>) encoding.read(bytes(encoding, box, type), type)).getId());
        assertRefused("'id' of " + Box.class.getName() + ": type java.lang.Object", () -> encoding.check(Box.class));
    }

    @Test
    void json_has_dates_as_instants_and_the_schema_lists_the_properties() {
        Order order = (Order) JsonMapping.fromJson(
                Map.of("paid", true, "id", BigDecimal.TEN, "due", "1970-01-01T00:00:01.500Z"), Order.class, "order");
        Map<String, Object> schemas = new TreeMap<>();
        JsonMapping.schema(Order.class, schemas);

        assertEquals(new Date(1500), order.getDue());
        assertEquals(List.of(), order.getNotes());
        assertEquals(
                Set.of("URL", "due", "id", "notes", "paid", "parts"),
                ((Map<?, ?>) ((Map<?, ?>) schemas.values().iterator().next()).get("properties")).keySet());
        assertRefused("millisecond", () -> JsonMapping.fromJson("1970-01-01T00:00:00.0001Z", Date.class, "due"));
    }

    public static class Hidden extends Order {
        private int secret;
    }

    public static class ReadOnly {
        private int count;

        public int getCount() {
            return count;
        }
    }

    public static class Shadowing extends Order {
        private URI url;
    }

    public static class Copying {
        private final List<String> items = new ArrayList<>();

        public List<String> getItems() {
            return new ArrayList<>(items);
        }
    }

    public static class Viewing {
        private final List<String> items = Collections.unmodifiableList(new ArrayList<>());

        public List<String> getItems() {
            return items;
        }
    }

    public static class Serializing extends Order {
        private transient String note;

        private void writeObject(ObjectOutputStream out) throws IOException {
            out.writeUTF(note);
        }
    }

    public static class Deadline extends Date {
        private static final long serialVersionUID = 1;
    }

    public static class Constructed extends Order {
        public Constructed(long id) {
            setId(id);
        }
    }

    @Test
    void class_whose_state_would_be_lost_is_refused_with_the_cause() {
        Map.of(
                        Hidden.class, "field 'secret' has no public getter",
                        ReadOnly.class, "no public method setCount(int)",
                        Shadowing.class, "two of its fields belong to the property 'URL'",
                        Copying.class, "getItems() does not return the bean's own",
                        Viewing.class, "getItems() does not return the bean's own",
                        Serializing.class, "transient field 'note'",
                        Deadline.class, "inherits state from java.util.Date",
                        Constructed.class, "no public constructor without parameters",
                        Entity.class, "abstract")
                .forEach((type, cause) -> assertRefused(cause, () -> encoding.check(type)));
    }

    public static class Immutable {
        private int size;

        public int getSize() {
            return size;
        }

        public Immutable setSize(int size) {
            Immutable copy = new Immutable();
            copy.size = size;
            return copy;
        }
    }

    @Test
    void setter_that_returns_a_copy_fails_the_read() throws IOException {
        ByteBuffer written = bytes(encoding, new Immutable().setSize(3), Immutable.class);

        assertRefused("setSize returns a copy", () -> encoding.read(written, Immutable.class));
    }

    public static class Place {
        private String city;
        private String country;

        public String getCity() {
            return city;
        }

        public void setCity(String city) {
            this.city = city;
        }

        public String getCountry() {
            return country;
        }

        public void setCountry(String country) {
            this.country = country;
            city = null;
        }
    }

    @Test
    void property_survives_a_setter_that_resets_it() throws IOException {
        Place place = new Place();
        place.setCountry("CH");
        place.setCity("Bern");

        assertEquals("Bern", ((Place) encoding.read(bytes(encoding, place, Place.class), Place.class)).getCity());
    }

    @Test
    void instance_of_a_subclass_is_refused_only_if_it_has_more_state() throws IOException {
        assertRefused("'secret' would be lost", () -> bytes(encoding, new Hidden(), Order.class));
        assertRefused("'secret' would be lost", () -> JsonMapping.toJson(new Hidden(), Order.class));
        assertRefused(
                "'nanos' would be lost",
                () -> bytes(encoding, Timestamp.from(Instant.ofEpochSecond(1, 1)), Date.class));

        assertEquals(
                5L, ((Order) encoding.read(bytes(encoding, new Constructed(5), Order.class), Order.class)).getId());
        for (Date date : List.of(new Timestamp(1500), new java.sql.Date(1500))) {
            assertEquals(bytes(encoding, new Date(1500), Date.class), bytes(encoding, date, Date.class));
        }
    }
}
