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
 * A machine whose timers also drive a client, so that the client does something occasionally as long as the machine is
 * in the group.
 */
final class ClientDriver extends ForwardingMachine {

    private static final long TOKEN = Long.MIN_VALUE;

    /**
     * How the client is driven.
     *
     * @param gapNanos between two prompts
     * @param most prompts in one incarnation
     * @param prompt what the client does
     * @param restored called once the machine serves with a state that it adopted
     * @param entryMutator entries as the machine gets them, the answer is the last one's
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
