package org.consort.services.machine;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.consort.service.Replicated;
import org.consort.service.ServiceSpec;
import org.consort.services.release.CollectionField;
import org.jspecify.annotations.Nullable;

/**
 * The user's object of a replica. It makes sure that a loaded state keeps nothing of an earlier one: it takes a fresh
 * object from the supplier, or else returns the only object to its {@link InitialState}. It also checks that
 * {@code load} removes the {@link InitialEntries}. Confined to the object's executor.
 */
final class ServiceObject {

    private final ServiceSpec<?> spec;
    private final InitialEntries entries;
    private final InitialState initial;
    private final String remedy;

    /** The object that the supplier made for the last load, if any. */
    private final AtomicReference<@Nullable Object> supplied;

    /** Why {@code load} can't restore a state without the initial entries, once that has been seen. */
    private Optional<String> fault = Optional.empty();

    /** @param remedy what else the user must do to roll out a corrected {@code load} */
    ServiceObject(ServiceSpec<?> spec, ObjectProgress progress, String remedy) {
        this.spec = spec;
        this.entries = spec.stateless() ? new InitialEntries() : new InitialEntries(spec.object());
        this.initial = new InitialState(spec.object());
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
            initial.remember();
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
        Map<String, Integer> sizes = CollectionField.sizes(fields, get());
        ByteTally before = ByteTally.of((Replicated) get());
        replaceState(saved.get().open());
        Optional<String> kept = CollectionField.grown(sizes, CollectionField.sizes(fields, get())).stream()
                .findFirst();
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
            return Optional.of(Checkpoint.of(0, 0, 0, out.finish().takeChunks(true)));
        } catch (IOException | RuntimeException | Error e) {
            // The object is unchanged, and its next checkpoint reports that it can't save.
            return Optional.empty();
        }
    }

    private void replaceState(InputStream state) throws IOException {
        unload();
        fresh().ifPresent(supplied::set);
        if (isSupplied()) {
            ((Replicated) get()).load(state);
        } else {
            refuse(initial.load(state));
        }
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

    /**
     * Drops the loaded state.
     *
     * @throws IOException if the object's {@code load} keeps a part of that state
     */
    void unload() throws IOException {
        supplied.set(null);
        refuse(initial.restore());
    }

    private void refuse(Optional<String> kept) throws KeptEntriesException {
        if (kept.isPresent()) {
            throw new KeptEntriesException(
                    kept.get() + ". Clear the object in load. If load does that already, register the object with"
                            + " Services.replicateWith, or give it the prototype scope in OSGi" + remedy);
        }
    }
}
