package org.consort.simulation;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import org.consort.View;
import org.consort.spi.model.Entry;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;

/**
 * Wraps a state machine and uses its timers to drive a client. The client acts at regular intervals for as long as the
 * state machine is in the group.
 */
final class ClientDriver extends ForwardingMachine {

    private static final long TOKEN = Long.MIN_VALUE;

    /**
     * Defines how the client is driven.
     *
     * @param gapNanos the interval between two client actions
     * @param most the maximum number of client actions in one incarnation
     * @param prompt the client action
     * @param restored called when the state machine starts to serve after restoring a state
     * @param entryMutator maps each entry to the entries that the state machine applies; the result of the last one is
     *     returned
     */
    record Options(
            long gapNanos, int most, Runnable prompt, Runnable restored, Function<Entry, List<Entry>> entryMutator) {}

    private final StateMachineContext context;
    private final Options manner;
    private int prompts;
    private boolean adopted;

    ClientDriver(StateMachine machine, StateMachineContext context, Options manner) {
        super(machine);
        this.context = context;
        this.manner = manner;
        context.callAfter(manner.gapNanos(), TOKEN);
    }

    @Override
    public void alarm(long token) {
        if (token != TOKEN) {
            machine.alarm(token);
        } else if (prompts++ < manner.most()) {
            manner.prompt().run();
            context.callAfter(manner.gapNanos(), TOKEN);
        }
    }

    @Override
    public ByteBuffer apply(Entry entry) {
        ByteBuffer answer = NOTHING;
        for (Entry bent : manner.entryMutator().apply(entry)) {
            answer = machine.apply(bent);
        }
        return answer;
    }

    @Override
    public void viewChanged(View view) {
        machine.viewChanged(view);
        if (adopted) {
            adopted = false;
            manner.restored().run();
        }
    }

    @Override
    public void restore(InputStream in) throws IOException {
        machine.restore(in);
        adopted = true;
    }
}
