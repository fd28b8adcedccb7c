package org.consort.benchmarks.features;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.consort.control.Change;
import org.consort.control.ChangeExecution;
import org.consort.control.ChangeHandler;
import org.consort.control.Control;
import org.consort.control.Handler;
import org.consort.control.InlineHandler;

/** Peer-to-peer control. The baseline for a vote is two calls to all members, as in a two-phase commit. */
final class ControlRows {

    private static final ChangeHandler VOTING = execution -> Handler.EMPTY;
    private static final InlineHandler INLINE = execution -> Handler.EMPTY;

    private ControlRows() {}

    static void addTo(RowList rows) {
        int small = rows.sizes().smallBytes();
        Side twoPhases = RpcPeer.toAll(rows.stack(), 2, Data::bytes);
        rows.manyAndOne("control.change", Input.touched("%d B, one resource", small), change(VOTING), twoPhases);
        rows.many("control.change", Input.touched("%d B, own resources", small), change(new OwnResources()), twoPhases);
        rows.one(
                "control.change",
                Input.bytes(rows.sizes().largeBytes()).nearLimit(),
                change(VOTING),
                ConsortGroup.message());
        rows.manyAndOne("control.inline", Input.bytes(small), change(INLINE), ConsortGroup.message());
    }

    private static Side change(Handler handler) {
        return Side.consort(trial -> {
            Members<Control> controls = ConsortGroup.model(trial, Control.class);
            String type = trial.newName();
            controls.all().forEach(control -> trial.closeLater(control.register(type, handler)));
            List<byte[]> arguments = Data.numbered(trial.callers(), trial.size());
            return (caller, round) -> {
                var result = controls.at(caller)
                        .submit(Change.of(type, ByteBuffer.wrap(arguments.get(caller))))
                        .join();
                if (!result.committed()) {
                    throw new IllegalStateException("the change was rolled back: " + result);
                }
            };
        });
    }

    /** Gives each caller its own resource, so that the changes of different callers don't conflict. */
    private static final class OwnResources implements ChangeHandler {

        @Override
        public ByteBuffer prepare(ChangeExecution execution) {
            return EMPTY;
        }

        @Override
        public Set<String> resources(ByteBuffer argument) {
            return Set.of("caller-" + argument.getInt(argument.position()));
        }
    }
}
