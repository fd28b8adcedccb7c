package org.consort.testkit.abstraction;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Function;
import org.consort.Group;
import org.consort.Member;
import org.consort.spi.model.Model;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;

/**
 * One incarnation of a member in a test of a model: the model, its state machine, and the machine's context. Not
 * thread-safe.
 *
 * @param <M> the type of the state machine
 */
public class ModelNode<M extends StateMachine> extends RecordingContext {

    /** The member that the state machine belongs to. */
    public final Member member;

    /** The model that created the first state machine. */
    public final Model model;

    /** The state machine. A test may replace it. */
    public M machine;

    /** Creates the state machine of a model, which must be of the given type. */
    public ModelNode(Member member, Group group, Function<Group, Model> model, Class<M> type) {
        super(group);
        this.member = member;
        this.model = model.apply(group);
        this.machine = type.cast(this.model.machine(this));
    }

    /** Fires all pending timers regardless of their delay, and resubmits the entries that were not executed. */
    public void fireTimers() {
        takeAlarms().forEach(machine::alarm);
        takeRefused().forEach(this::submitUntilOrdered);
    }

    /** Ends this member's incarnation in the test context, and then stops the state machine. */
    public void stop() {
        end();
        machine.stop();
    }

    /** Takes a snapshot of the current state and returns its bytes. */
    public byte[] save() {
        return save(machine.snapshot());
    }

    /** Returns the bytes of the given snapshot, and closes the snapshot. */
    public byte[] save(Snapshot taken) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (Snapshot snapshot = taken) {
            snapshot.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    /**
     * Restores a snapshot.
     *
     * @throws UncheckedIOException if the snapshot is invalid
     */
    public void restore(byte[] state) {
        try {
            machine.restore(new ByteArrayInputStream(state));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
