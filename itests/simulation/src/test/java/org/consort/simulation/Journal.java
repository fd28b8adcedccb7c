package org.consort.simulation;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consort.service.ReadOnly;
import org.consort.service.Replicated;
import org.consort.service.ServiceBuilder;
import org.consort.service.Services;

/**
 * The replicated object of a {@link RolloutRun}: a list of lines, each with an ID and perhaps a note. The release
 * {@link #WITHOUT_NOTES} has no notes in its arguments, and drops them when it loads the state of a later release.
 */
abstract class Journal implements Replicated {

    static final String SERVICE = "journal";
    static final int WITHOUT_NOTES = 1;

    record PlainLine(String id) {}

    /** A line. The note is 0 if there is none. */
    record Line(String id, int note) {}

    /**
     * The end of the journal.
     *
     * @param size the number of lines
     * @param id the ID of the last line, or an empty string if there is none
     * @param release the release that has answered
     */
    record End(int size, String id, int release) {}

    interface Queries {
        @ReadOnly
        CompletableFuture<End> end(String queryId);

        @ReadOnly
        CompletableFuture<List<Line>> lines();
    }

    interface PlainApi extends Queries {
        CompletableFuture<End> append(PlainLine line);
    }

    interface Api extends Queries {
        CompletableFuture<End> append(Line line);
    }

    private final int release;
    private final List<Line> lines = new ArrayList<>();

    /** Transient, because it differs between nodes. */
    private final transient Consumer<String> executes;

    private Journal(int release, Consumer<String> executes) {
        this.release = release;
        this.executes = executes;
    }

    /**
     * Prepares the registration of a release.
     *
     * @param hasSupplier whether each load gets a fresh object
     * @param executes receives the ID of each line and query before the object executes it
     */
    static ServiceBuilder<?> replicate(Services services, int release, boolean hasSupplier, Consumer<String> executes) {
        ServiceBuilder<?> builder = release == WITHOUT_NOTES
                ? replicate(services, PlainApi.class, hasSupplier, () -> new Plain(executes))
                : replicate(services, Api.class, hasSupplier, () -> new WithNotes(release, executes));
        return builder.release(String.valueOf(release));
    }

    private static <T> ServiceBuilder<T> replicate(
            Services services, Class<T> type, boolean hasSupplier, Supplier<T> objects) {
        return hasSupplier
                ? services.replicateWith(type, SERVICE, objects)
                : services.replicate(type, SERVICE, objects.get());
    }

    /** Returns a function that appends a line through the interface of the caller's release. */
    static Function<Line, CompletableFuture<End>> appender(Services services, int release) {
        if (release != WITHOUT_NOTES) {
            return services.proxy(Api.class, SERVICE)::append;
        }
        PlainApi plain = services.proxy(PlainApi.class, SERVICE);
        return line -> plain.append(new PlainLine(line.id()));
    }

    static Queries queries(Services services) {
        return services.proxy(Api.class, SERVICE);
    }

    CompletableFuture<End> add(Line line) {
        executes.accept(line.id());
        lines.add(line);
        return end();
    }

    public CompletableFuture<End> end(String queryId) {
        executes.accept(queryId);
        return end();
    }

    private CompletableFuture<End> end() {
        String id = lines.isEmpty() ? "" : lines.get(lines.size() - 1).id();
        return CompletableFuture.completedFuture(new End(lines.size(), id, release));
    }

    public CompletableFuture<List<Line>> lines() {
        return CompletableFuture.completedFuture(List.copyOf(lines));
    }

    @Override
    public void save(OutputStream out) throws IOException {
        StringBuilder text = new StringBuilder();
        lines.forEach(
                line -> text.append(line.id()).append(' ').append(line.note()).append('\n'));
        out.write(text.toString().getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void load(InputStream in) throws IOException {
        lines.clear();
        new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().forEach(text -> {
            int space = text.indexOf(' ');
            int note = Integer.parseInt(text.substring(space + 1));
            lines.add(new Line(text.substring(0, space), release == WITHOUT_NOTES ? 0 : note));
        });
    }

    private static final class Plain extends Journal implements PlainApi {
        Plain(Consumer<String> executes) {
            super(WITHOUT_NOTES, executes);
        }

        @Override
        public CompletableFuture<End> append(PlainLine line) {
            return add(new Line(line.id(), 0));
        }
    }

    private static final class WithNotes extends Journal implements Api {
        WithNotes(int release, Consumer<String> executes) {
            super(release, executes);
        }

        @Override
        public CompletableFuture<End> append(Line line) {
            return add(line);
        }
    }
}
