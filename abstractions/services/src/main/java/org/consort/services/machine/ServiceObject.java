package org.consort.services.machine;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.consort.internal.ObjectNotes;
import org.consort.service.Replicated;
import org.consort.service.ServiceSpec;
import org.jspecify.annotations.Nullable;

/**
 * The user's object of a replica. It makes sure that a loaded state keeps nothing of an earlier one: it takes a fresh
 * object from the supplier, or else checks that the only object can return to its initial state. Confined to the
 * object's executor.
 */
final class ServiceObject {

    /** An object whose initial state is larger is not checked, because that state would stay in memory. */
    private static final int INITIAL_STATE_BYTES = 1 << 20;

    private static final String INITIAL_STATE = "initial state";

    private final ServiceSpec<?> spec;

    /** The object that the supplier made for the last load, if any. */
    private final AtomicReference<@Nullable Object> supplied;

    ServiceObject(ServiceSpec<?> spec, ObjectProgress progress) {
        this.spec = spec;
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

    void load(InputStream state) throws IOException {
        unload();
        fresh().ifPresent(supplied::set);
        if (!isSupplied()) {
            ObjectNotes.of(spec.object()).computeIfAbsent(INITIAL_STATE, key -> saveInitialState());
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
            CheckpointOutput after = new CheckpointOutput(Long.MAX_VALUE, false);
            object.save(after);
            if (after.sizeBytes() > initial.length) {
                throw new IOException("its load method keeps a part of the earlier state: after it has loaded "
                        + initial.length + " bytes, it saves " + after.sizeBytes()
                        + ". Clear the object in load, or register it with Services.replicateWith");
            }
        }
    }
}
