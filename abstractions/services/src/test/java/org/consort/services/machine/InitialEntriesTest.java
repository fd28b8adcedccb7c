package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.consort.Registration;
import org.consort.service.Replicated;
import org.consort.service.ServiceBuilder;
import org.consort.service.ServiceSpec;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a {@code load} which keeps the constructor's entries is reported, and that a correct one is not. */
class InitialEntriesTest {

    private static final String NAME = "seats";
    private static final List<Integer> ALL = List.of(0, 1, 2);

    public interface Seats {
        /** Takes one seat, and frees another. Returns the free seats. */
        CompletableFuture<List<Integer>> swap(int taken, int freed);
    }

    private static class Careless implements Seats, Replicated {
        final Collection<Integer> free;

        Careless(Collection<Integer> free) {
            this.free = free;
        }

        @Override
        public CompletableFuture<List<Integer>> swap(int taken, int freed) {
            free.remove(taken);
            free.add(freed);
            return CompletableFuture.completedFuture(free.stream().sorted().toList());
        }

        @Override
        public void save(OutputStream out) throws IOException {
            for (int seat : free) {
                out.write(seat);
            }
        }

        @Override
        public void load(InputStream in) throws IOException {
            for (byte seat : in.readAllBytes()) {
                free.add((int) seat);
            }
        }
    }

    private static final class CarelessBits implements Seats, Replicated {
        private record Hall(BitSet free) {}

        private final Hall hall = new Hall(new BitSet());

        CarelessBits(List<Integer> free) {
            free.forEach(hall.free()::set);
        }

        @Override
        public CompletableFuture<List<Integer>> swap(int taken, int freed) {
            hall.free().clear(taken);
            hall.free().set(freed);
            return CompletableFuture.completedFuture(
                    hall.free().stream().boxed().toList());
        }

        @Override
        public void save(OutputStream out) throws IOException {
            out.write(hall.free().toByteArray());
        }

        @Override
        public void load(InputStream in) throws IOException {
            hall.free().or(BitSet.valueOf(in.readAllBytes()));
        }
    }

    private static final class CarelessShows implements Seats, Replicated {
        private final Map<String, Careless[]> shows = new LinkedHashMap<>();
        private final transient Careless late = new Careless(new TreeSet<>(ALL));

        CarelessShows() {
            shows.put("early", new Careless[] {new Careless(new TreeSet<>(ALL))});
            shows.put("late", new Careless[] {late});
        }

        @Override
        public CompletableFuture<List<Integer>> swap(int taken, int freed) {
            return late.swap(taken, freed);
        }

        @Override
        public void save(OutputStream out) throws IOException {
            late.save(out);
        }

        @Override
        public void load(InputStream in) throws IOException {
            late.load(in);
        }
    }

    /** Its hash table keeps its capacity, so equal states are saved in different orders and sizes. */
    private static final class Compressed extends Careless {
        Compressed() {
            super(new HashSet<>(ALL));
        }

        @Override
        public CompletableFuture<List<Integer>> swap(int taken, int freed) {
            IntStream.range(1000, 2000).forEach(free::add);
            free.removeIf(seat -> seat >= 1000);
            return super.swap(taken, freed);
        }

        @Override
        public void save(OutputStream out) throws IOException {
            try (GZIPOutputStream zipped = new GZIPOutputStream(out)) {
                super.save(zipped);
            }
        }

        @Override
        public void load(InputStream in) throws IOException {
            free.clear();
            super.load(new GZIPInputStream(in));
        }
    }

    /** It saves an equal state in one more byte after a load, as compression or Java serialization may. */
    private static final class Padded extends Careless {
        private static final int HEADER_BYTES = 20;
        private final ByteArrayOutputStream header = new ByteArrayOutputStream();
        private transient int padding;

        Padded() {
            super(new TreeSet<>(ALL));
        }

        @Override
        public void save(OutputStream out) throws IOException {
            header.reset();
            header.write(HEADER_BYTES + padding);
            header.write(new byte[HEADER_BYTES + padding]);
            header.writeTo(out);
            super.save(out);
        }

        @Override
        public void load(InputStream in) throws IOException {
            in.skipNBytes(in.read());
            padding = 1;
            free.clear();
            super.load(in);
        }
    }

    /** It has constants and a cache, which it neither saves nor loads. Its application changes during a load. */
    private static final class Caching extends Careless {
        private record Application(List<String> sessions) {}

        final transient Application application = new Application(new ArrayList<>());
        final List<Integer> prices = new ArrayList<>(ALL);
        final Collection<Integer> cached = new HashSet<>(ALL);

        Caching() {
            super(new ArrayList<>(ALL));
        }

        @Override
        public CompletableFuture<List<Integer>> swap(int taken, int freed) {
            cached.remove(prices.get(taken));
            return super.swap(taken, freed);
        }

        @Override
        public void load(InputStream in) throws IOException {
            application.sessions().add("another");
            free.clear();
            super.load(in);
        }
    }

    /** It keeps its entries where they can't be counted, and they are few beside the rest of its state. */
    private static final class CarelessJournal implements Seats, Replicated {
        private final int headerBytes;
        private final ByteArrayOutputStream journal = new ByteArrayOutputStream();

        CarelessJournal(int headerBytes) {
            this.headerBytes = headerBytes;
        }

        @Override
        public CompletableFuture<List<Integer>> swap(int taken, int freed) {
            journal.writeBytes(("seat " + freed + " is free again").getBytes(StandardCharsets.UTF_8));
            return CompletableFuture.completedFuture(List.of(journal.size()));
        }

        @Override
        public void save(OutputStream out) throws IOException {
            out.write(new byte[headerBytes]);
            journal.writeTo(out);
        }

        @Override
        public void load(InputStream in) throws IOException {
            in.skipNBytes(headerBytes);
            in.transferTo(journal);
        }
    }

    /** It clears what it saves, but not the index that it builds from that. */
    private static final class CarelessIndex extends Careless {
        private final transient Collection<Integer> index = new HashSet<>();

        CarelessIndex() {
            super(new ArrayList<>());
        }

        @Override
        public void load(InputStream in) throws IOException {
            free.clear();
            super.load(in);
            index.addAll(free);
        }
    }

    private final Cluster cluster = new Cluster(2);
    private final Seats seats = cluster.at(0).proxy(Seats.class, NAME);

    static Stream<Arguments> careless() {
        return inEveryWay(List.of(
                Named.of("set", () -> new Careless(new TreeSet<>(ALL))),
                Named.of("list", () -> new Careless(new ArrayList<>(ALL))),
                Named.of("nested", CarelessShows::new),
                Named.of("bits", () -> new CarelessBits(ALL))));
    }

    static Stream<Arguments> correct() {
        return inEveryWay(List.of(
                Named.of("compressed", Compressed::new),
                Named.of("padded", Padded::new),
                Named.of("caching", Caching::new)));
    }

    private static Stream<Arguments> inEveryWay(List<Named<Supplier<Seats>>> kinds) {
        return kinds.stream()
                .flatMap(kind -> Stream.of(ServiceSpec.ACTIVE, ServiceSpec.HOT_STANDBY)
                        .flatMap(algorithm ->
                                Stream.of(Arguments.of(kind, algorithm, true), Arguments.of(kind, algorithm, false))));
    }

    private Registration run(int at, Supplier<Seats> objects, String algorithm, boolean isSupplied) {
        ServiceBuilder<Seats> builder = isSupplied
                ? cluster.at(at).replicateWith(Seats.class, NAME, objects)
                : cluster.at(at).replicate(Seats.class, NAME, objects.get());
        Registration registration = builder.release("1").using(algorithm);
        cluster.tick(5);
        return registration;
    }

    private String messages() {
        return cluster.nodes.get(0).messages() + cluster.nodes.get(1).messages();
    }

    private void assertHealthy() {
        cluster.nodes.forEach(node -> assertEquals(List.of(), node.kinds(), messages()));
    }

    @ParameterizedTest
    @MethodSource("careless")
    void taken_seat_does_not_come_back(Supplier<Seats> objects, String algorithm, boolean isSupplied) {
        Registration first = run(0, objects, algorithm, isSupplied);
        CompletableFuture<List<Integer>> taking = seats.swap(0, 3);
        cluster.tick(5);
        run(1, objects, algorithm, isSupplied);
        first.close();
        cluster.tick(100);

        CompletableFuture<List<Integer>> later = seats.swap(1, 4);
        cluster.tick(5);

        String told = messages() + failureOf(taking) + failureOf(later);
        assertTrue(told.contains("its load method keeps"), told);
        assertFalse(later.isDone() && failureOf(later).isEmpty() && later.join().contains(0));
    }

    private static String failureOf(CompletableFuture<?> call) {
        return call.handle((result, failure) -> failure == null ? "" : failure.toString())
                .getNow("");
    }

    @ParameterizedTest
    @MethodSource("correct")
    void correct_object_is_not_refused(Supplier<Seats> objects, String algorithm, boolean isSupplied) {
        Registration first = run(0, objects, algorithm, isSupplied);
        cluster.settled(seats.swap(0, 100));
        run(1, objects, algorithm, isSupplied);
        assertHealthy();
        first.close();
        cluster.settle();

        assertEquals(List.of(2, 40, 100), cluster.settled(seats.swap(1, 40)));
        assertHealthy();
    }

    @Test
    void stop_writes_no_checkpoint_that_load_would_get_wrong() {
        Supplier<Seats> objects = () -> new Careless(new TreeSet<>(ALL));
        Registration first = run(0, objects, ServiceSpec.ACTIVE, true);
        cluster.settled(seats.swap(0, 3));

        first.close();
        cluster.settle();
        run(1, objects, ServiceSpec.ACTIVE, true);

        assertEquals(List.of(2, 3, 4), cluster.settled(seats.swap(1, 4)));
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 2 << 20})
    void single_object_is_reported_for_one_kept_entry(int headerBytes) {
        run(0, () -> new CarelessJournal(headerBytes), ServiceSpec.ACTIVE, true);
        cluster.settled(seats.swap(0, 3));

        cluster.at(1)
                .replicate(Seats.class, NAME, new CarelessJournal(headerBytes))
                .release("2")
                .active();
        cluster.tick(5);

        assertTrue(messages().contains("keeps a part of the earlier state"), messages());
    }

    @Test
    void single_object_is_reported_if_it_keeps_an_index_that_it_does_not_save() {
        run(0, CarelessIndex::new, ServiceSpec.ACTIVE, true);
        cluster.settled(seats.swap(0, 3));

        cluster.at(1)
                .replicate(Seats.class, NAME, new CarelessIndex())
                .release("2")
                .active();
        cluster.tick(5);

        assertTrue(messages().contains("earlier state in the field 'this.index'"), messages());
    }

    @Test
    void single_object_is_reported_although_its_saved_size_is_fixed() {
        run(0, () -> new CarelessBits(List.of()), ServiceSpec.ACTIVE, true);
        cluster.settled(seats.swap(0, 3));

        cluster.at(1)
                .replicate(Seats.class, NAME, new CarelessBits(List.of(0)))
                .release("2")
                .active();
        cluster.tick(5);

        assertTrue(messages().contains("keeps a part of the earlier state"), messages());
    }
}
