package org.consort.control.machine;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.Outcome;
import org.consort.control.Change;
import org.consort.control.ChangeExecution;
import org.consort.control.CommitRule;
import org.consort.control.Control;
import org.consort.control.InlineHandler;
import org.consort.control.Target;
import org.consort.spi.ByteWriter;
import org.consort.spi.model.ModelFactory;
import org.consort.testkit.abstraction.AbstractionContract;
import org.consort.testkit.sim.SeededRandom;

/** Runs the contract tests that all models must pass against the peer-to-peer control model. */
class ControlContractTest extends AbstractionContract {

    private static final String VOTED = "voted";
    private static final String INLINE = "inline";

    @Override
    protected ModelFactory factory() {
        return new ControlFactory();
    }

    /** Returns a random payload: an inline change, a voted change that stays undecided, or malformed bytes. */
    @Override
    protected ByteBuffer payload(SeededRandom random) {
        ByteBuffer argument = ByteBuffer.wrap(new byte[] {(byte) random.below(100)});
        if (random.chance(0.7)) {
            return InlineChangeCodec.encode(INLINE, argument);
        }
        if (random.chance(0.1)) {
            return ByteBuffer.wrap(new byte[] {(byte) random.below(256), 1, 2});
        }
        ByteWriter out = new ByteWriter(64).putByte(ControlStateMachine.CHANGE);
        ChangeScope scope = new ChangeScope(VOTED, java.util.Set.of("r" + random.below(3)));
        new ChangeProposal(random.below(1000), false, false, 1000, scope, Target.all(), CommitRule.all(), argument)
                .write(out);
        return ByteBuffer.wrap(out.toBytes());
    }

    @Override
    protected boolean register(Object api, Consumer<String> heard) {
        Control control = (Control) api;
        control.register(INLINE, new Sum(heard));
        control.register(VOTED, new Recorder(VOTED, "a"));
        return true;
    }

    @Override
    protected Optional<CompletableFuture<?>> ask(Object api) {
        return Optional.of(Outcome.of(((Control) api).submit(Change.of(VOTED, "x"))));
    }

    /**
     * A handler that reports each change it executes together with the running sum. The sum reveals if the handler's
     * state differs from the group's.
     */
    private static final class Sum implements InlineHandler {
        private final Consumer<String> heard;
        private int sum;

        Sum(Consumer<String> heard) {
            this.heard = heard;
        }

        @Override
        public ByteBuffer apply(ChangeExecution execution) {
            sum += execution.argument().get();
            heard.accept(execution.receipt() + " " + sum);
            return EMPTY;
        }

        @Override
        public ByteBuffer snapshot() {
            return ByteBuffer.allocate(Integer.BYTES).putInt(0, sum);
        }

        @Override
        public void restore(ByteBuffer state) {
            sum = state.hasRemaining() ? state.getInt() : 0;
        }
    }
}
