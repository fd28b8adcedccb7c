package org.consort.simulation;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.control.Change;
import org.consort.control.ChangeExecution;
import org.consort.control.ChangeHandler;
import org.consort.control.CommitRule;
import org.consort.control.Control;
import org.consort.control.Decision;
import org.consort.control.InlineHandler;
import org.consort.control.machine.ControlFactory;
import org.consort.spi.Settings;
import org.consort.spi.model.Model;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;

/**
 * Wraps the control model and adds an application at each node. The application registers its handlers once, before the
 * first incarnation, and submits changes as long as the timers of the node's state machine run.
 */
final class ControlWorkload extends WrappedFactory {

    private static final String LINES = "lines";
    private static final String LEDGER = "ledger";
    private static final long GAP_NANOS = 10_000_000L;

    /**
     * The maximum number of submissions in one incarnation. Submissions must stop so that the group can become
     * quiescent.
     */
    private static final int MOST = 35;

    /** The workload's timer token. It cannot collide, because the control model's tokens are -1 or more. */
    private static final long TOKEN = -2;

    final List<Application> applications = new ArrayList<>();
    private final Flaw flaw;

    /** A fault that occurs once, at one member: its handler returns a different result or throws. */
    record Flaw(String member, boolean diverges, boolean fails) {
        static final Flaw NONE = new Flaw("", false, false);
    }

    ControlWorkload() {
        this(Flaw.NONE);
    }

    ControlWorkload(Flaw flaw) {
        super(new ControlFactory());
        this.flaw = flaw;
    }

    @Override
    public Model create(Settings settings, Group group) {
        Model model = wrapped.create(settings, group);
        Application application = new Application(group, (Control) model.api(), flaw);
        applications.add(application);
        return new Model() {
            @Override
            public Object api() {
                return model.api();
            }

            @Override
            public StateMachine machine(StateMachineContext context) {
                application.begins(context.group().self());
                return new Driven(model.machine(context), context, application);
            }
        };
    }

    /** The application that uses the control model at one node. */
    static final class Application {
        final Group group;
        final List<MemberId> incarnations = new ArrayList<>();
        final Texts lines = new Texts();
        final Texts ledger = new Texts();
        final Map<String, CompletableFuture<Outcome<Decision>>> conclusions = new LinkedHashMap<>();
        private final Control control;
        private int inThisIncarnation;

        Application(Group group, Control control, Flaw flaw) {
            this.group = group;
            this.control = control;
            control.register(LINES, new Lines(lines));
            boolean flawed = group.self().name().equals(flaw.member());
            control.register(LEDGER, new Ledger(ledger, flawed ? flaw : Flaw.NONE));
        }

        void begins(MemberId incarnation) {
            incarnations.add(incarnation);
            inThisIncarnation = 0;
        }

        boolean isExhausted() {
            return inThisIncarnation >= MOST;
        }

        void submit() {
            inThisIncarnation++;
            String text = group.self() + "/" + conclusions.size();
            conclusions.put(
                    text,
                    Outcome.of(control.submit(Change.of(conclusions.size() % 4 == 0 ? LEDGER : LINES, text)
                            .decidedBy(CommitRule.majority())
                            .ejectingOnMismatch())));
        }

        List<String> all() {
            List<String> all = new ArrayList<>(lines.texts);
            all.addAll(ledger.texts);
            return all;
        }
    }

    /** The state of a handler, and how often it was restored from a snapshot. */
    static final class Texts {
        final List<String> texts = new ArrayList<>();
        int adopted;
        int sinceAdopted;
        boolean hasErred;

        void add(ChangeExecution execution) {
            texts.add(StandardCharsets.UTF_8.decode(execution.argument()).toString());
            sinceAdopted++;
        }

        ByteBuffer save() {
            return ByteBuffer.wrap(String.join("\n", texts).getBytes(StandardCharsets.UTF_8));
        }

        void restore(ByteBuffer state) {
            texts.clear();
            texts.addAll(List.of(StandardCharsets.UTF_8.decode(state).toString().split("\n")));
            texts.remove("");
            adopted++;
            sinceAdopted = 0;
        }
    }

    private record Lines(Texts texts) implements InlineHandler {
        @Override
        public ByteBuffer apply(ChangeExecution execution) {
            texts.add(execution);
            return EMPTY;
        }

        @Override
        public ByteBuffer snapshot() {
            return texts.save();
        }

        @Override
        public void restore(ByteBuffer state) {
            texts.restore(state);
        }
    }

    private record Ledger(Texts texts, Flaw flaw) implements ChangeHandler {
        @Override
        public boolean deterministic() {
            return true;
        }

        @Override
        public ByteBuffer prepare(ChangeExecution execution) {
            return flaw.diverges() && isTheTime() ? ByteBuffer.wrap(new byte[] {1}) : EMPTY;
        }

        @Override
        public void commit(ChangeExecution execution, Decision decision) {
            if (flaw.fails() && isTheTime()) {
                throw new IllegalStateException("planted");
            }
            texts.add(execution);
        }

        private boolean isTheTime() {
            boolean isTime = texts.texts.size() > 4 && !texts.hasErred;
            texts.hasErred |= isTime;
            return isTime;
        }

        @Override
        public ByteBuffer snapshot() {
            return texts.save();
        }

        @Override
        public void restore(ByteBuffer state) {
            texts.restore(state);
        }
    }

    /** Wraps the control state machine so that its timers also drive the application. */
    private static final class Driven extends ForwardingMachine {

        private final StateMachineContext context;
        private final Application application;

        Driven(StateMachine machine, StateMachineContext context, Application application) {
            super(machine);
            this.context = context;
            this.application = application;
            context.callAfter(GAP_NANOS, TOKEN);
        }

        @Override
        public void alarm(long token) {
            if (token != TOKEN) {
                machine.alarm(token);
            } else if (!application.isExhausted()) {
                application.submit();
                context.callAfter(GAP_NANOS, TOKEN);
            }
        }
    }
}
