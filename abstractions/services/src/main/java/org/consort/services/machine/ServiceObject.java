package org.consort.services.machine;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.consort.internal.ObjectNotes;
import org.consort.service.Replicated;
import org.consort.service.ServiceSpec;
import org.consort.services.release.CollectionField;
import org.jspecify.annotations.Nullable;

/**
 * The user's object of a replica. It makes sure that a loaded state keeps nothing of an earlier one: it takes a fresh
 * object from the supplier, or else checks that the only object can return to its initial state. It also checks that
 * {@code load} removes the {@link InitialEntries}. Confined to the object's executor.
 */
final class ServiceObject {

    /** An object whose initial state is larger is not checked, because that state would stay in memory. */
    private static final int INITIAL_STATE_BYTES = 1 << 20;

    /** Equal states may differ in size by this fraction, for example if a hash table is compressed in another order. */
    private static final int SLACK_DIVISOR = 4;

    private static final String INITIAL_STATE = "initial state";
    private static final String INITIAL_SIZES = "initial sizes";

    private final ServiceSpec<?> spec;
    private final InitialEntries entries;
    private final String remedy;

    /** The object that the supplier made for the last load, if any. */
    private final AtomicReference<@Nullable Object> supplied;

    /** Why {@code load} can't restore a state without the initial entries, once that has been seen. */
    private Optional<String> fault = Optional.empty();

    /** @param remedy what else the user must do to roll out a corrected {@code load} */
    ServiceObject(ServiceSpec<?> spec, ObjectProgress progress, String remedy) {
        this.spec = spec;
        this.entries = spec.stateless() ? new InitialEntries() : new InitialEntries(spec.object());
        this.remedy = remedy;
        this.supplied = progress.field("supplied", new AtomicReference<@Nullable Object>());
    }

    /** Returns the object that has the state. May be called on any thread. */
    Object get() {
        return Objects.requireNonNullElse(supplied.get(), spec.object());
    }

    /** Returns true if the object is another one than the registration's. May be called on any thread. */
    boolean isSupplied() {
        return supplied.get() != null;
    }

    /** Saves the state, unless {@code load} is known to get it wrong. */
    void save(OutputStream out) throws IOException {
        refuseIfAtRisk();
        if (spec.supplier().isEmpty() && !entries.isEmpty()) {
            rememberInitialState();
        }
        ((Replicated) get()).save(out);
    }

    void load(InputStream state) throws IOException {
        replaceState(state);
        entries.loaded(get());
        refuseIfAtRisk();
        tryLoad(Long.MAX_VALUE);
    }

    private void refuseIfAtRisk() throws IOException {
        if (fault.isPresent() && !entries.atRisk(get()).isEmpty()) {
            throw new KeptEntriesException(fault.get());
        }
    }

    /**
     * Makes the object load its own state, if this is the first state that shows whether {@code load} removes the
     * initial entries of a field.
     *
     * @throws IOException if {@code load} fails or keeps the entries. The object then has a wrong state
     */
    void tryLoad(long limitBytes) throws IOException {
        List<CollectionField> fields = entries.isEmpty() || fault.isPresent() ? List.of() : entries.atRisk(get());
        Optional<Checkpoint> saved = fields.isEmpty() ? Optional.empty() : checkpoint(limitBytes);
        if (saved.isEmpty()) {
            return;
        }
        Map<String, Integer> sizes = sizes(fields);
        ByteTally before = ByteTally.of((Replicated) get());
        replaceState(saved.get().open());
        Optional<String> kept = grownField(sizes, fields);
        if (kept.isPresent() && !ByteTally.of((Replicated) get()).equals(before)) {
            fault = Optional.of("its load method keeps entries that the constructor has added to the field '"
                    + kept.get() + "'. Clear that field in load" + remedy);
            throw new KeptEntriesException(fault.get());
        }
        entries.proven(fields);
    }

    private Optional<Checkpoint> checkpoint(long limitBytes) {
        try {
            CheckpointOutput out = new CheckpointOutput(limitBytes, true);
            save(out);
            List<Chunk> chunks = new ArrayList<>();
            for (Deque<byte[]> pieces = out.finish().pieces(); !pieces.isEmpty(); ) {
                chunks.add(Chunk.of(pieces.remove()));
            }
            return Optional.of(Checkpoint.of(0, 0, 0, chunks));
        } catch (IOException | RuntimeException | Error e) {
            // The object is unchanged, and its next checkpoint reports that it can't save.
            return Optional.empty();
        }
    }

    private void replaceState(InputStream state) throws IOException {
        unload();
        fresh().ifPresent(supplied::set);
        if (!isSupplied()) {
            rememberInitialState();
        }
        ((Replicated) get()).load(state);
    }

    private Optional<Object> fresh() throws IOException {
        if (spec.supplier().isEmpty()) {
            return Optional.empty();
        }
        Object made = spec.supplier().get().get();
        if (!spec.type().isInstance(made) || !(made instanceof Replicated)) {
            throw new IOException(
                    "the supplier has not returned a Replicated " + spec.type().getName());
        }
        return made == spec.object() ? Optional.empty() : Optional.of(made);
    }

    private void rememberInitialState() {
        Map<String, Object> notes = ObjectNotes.of(spec.object());
        notes.computeIfAbsent(INITIAL_SIZES, key -> sizes(CollectionField.allOf(spec.object())));
        notes.computeIfAbsent(INITIAL_STATE, key -> saveInitialState());
    }

    private Optional<byte[]> saveInitialState() {
        BoundedOutput out = new BoundedOutput(INITIAL_STATE_BYTES);
        try {
            ((Replicated) spec.object()).save(out);
            return Optional.of(out.toByteArray());
        } catch (IOException | RuntimeException e) {
            // Only the check is lost. If the object can't save a later state either, its checkpoint reports that.
            return Optional.empty();
        }
    }

    /**
     * Drops the loaded state.
     *
     * @throws IOException if the object's {@code load} keeps a part of that state
     */
    void unload() throws IOException {
        supplied.set(null);
        Map<String, Object> notes = ObjectNotes.of(spec.object());
        if (notes.get(INITIAL_STATE) instanceof Optional<?> note && note.orElse(null) instanceof byte[] initial) {
            Replicated object = (Replicated) spec.object();
            object.load(new ByteArrayInputStream(initial));
            ByteTally after = ByteTally.of(object);
            if (after.sizeBytes() > initial.length + initial.length / SLACK_DIVISOR
                    || (!after.equals(ByteTally.of(initial))
                            && notes.get(INITIAL_SIZES) instanceof Map<?, ?> sizes
                            && grownField(sizes, CollectionField.allOf(object)).isPresent())) {
                throw new KeptEntriesException(
                        "its load method keeps a part of the earlier state: after it has loaded its"
                                + " initial " + initial.length + " bytes, it saves " + after.sizeBytes()
                                + " other bytes. Clear the object in load"
                                + (entries.isEmpty() ? ", or register it with Services.replicateWith" : "")
                                + remedy);
            }
        }
    }

    private Map<String, Integer> sizes(List<CollectionField> fields) {
        return fields.stream()
                .collect(Collectors.groupingBy(
                        CollectionField::name, Collectors.summingInt(field -> field.sizeIn(get()))));
    }

    /** Returns the name of a field that has more entries than before. */
    private Optional<String> grownField(Map<?, ?> before, List<CollectionField> fields) {
        return sizes(fields).entrySet().stream()
                .filter(now -> before.get(now.getKey()) instanceof Integer size && now.getValue() > size)
                .map(Map.Entry::getKey)
                .findFirst();
    }
}
