package org.consort.simulation;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.Group;
import org.consort.service.Services;
import org.consort.services.machine.ServicesFactory;
import org.consort.services.replication.ActiveAlgorithm;
import org.consort.services.replication.HotStandbyAlgorithm;
import org.consort.spi.Settings;
import org.consort.spi.model.Model;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.consort.testkit.check.CallsExactlyOnce;
import org.consort.testkit.sim.SeededRandom;

/**
 * Wraps the replicated services model and adds a client at each node. The client acts at regular intervals, as long as
 * the timers of the node's state machine run.
 */
final class NotesWorkload extends WrappedFactory {

    private static final long GAP_NANOS = 8_000_000L;

    /**
     * The time after which every call must have been answered. It is longer than the faults last, and longer than
     * callers wait for a service without replicas. Most runs end earlier.
     */
    private static final long ANSWER_NANOS = 8_000_000_000L;

    private static final int MOST = 200;
    private static final long TOKEN = Long.MIN_VALUE;

    final List<String> wrong = new ArrayList<>();
    int unread;
    int compared;
    int checkedForAnswers;
    private final Map<String, CallsExactlyOnce> checks = new TreeMap<>();
    private final NotesFlaw flaw;
    private final SeededRandom random;
    private long clock;
    private int clients;

    NotesWorkload(long seed, NotesFlaw flaw) {
        super(services(flaw));
        this.random = new SeededRandom(seed);
        this.flaw = flaw;
    }

    private static ServicesFactory services(NotesFlaw flaw) {
        ServicesFactory services = new ServicesFactory();
        services.addAlgorithm(flaw.inject(new ActiveAlgorithm()));
        services.addAlgorithm(flaw.inject(new HotStandbyAlgorithm()));
        return services;
    }

    long now() {
        return ++clock;
    }

    CallsExactlyOnce of(String service) {
        return checks.computeIfAbsent(service, s -> new CallsExactlyOnce());
    }

    /** Returns the first violation, prefixed with the name of the violated property. */
    Optional<String> violation() {
        return checks.entrySet().stream()
                .flatMap(each ->
                        each.getValue().violation().map(v -> "CallsExactlyOnce: " + each.getKey() + " " + v).stream())
                .findFirst()
                .or(() -> wrong.stream().findFirst());
    }

    @Override
    public Model create(Settings settings, Group group) {
        Model model = wrapped.create(settings, group);
        NotesClient client = new NotesClient(this, random.split(), "s" + ++clients, (Services) model.api());
        return new Model() {
            @Override
            public Object api() {
                return model.api();
            }

            @Override
            public StateMachine machine(StateMachineContext context) {
                return new Driven(model.machine(context), context, client);
            }
        };
    }

    /** Wraps the services' state machine so that its timers also drive the client. */
    private final class Driven extends ForwardingMachine {
        private final StateMachineContext context;
        private final NotesClient client;
        private int acts;

        Driven(StateMachine machine, StateMachineContext context, NotesClient client) {
            super(machine);
            this.context = context;
            this.client = client;
            context.callAfter(GAP_NANOS, TOKEN);
        }

        @Override
        public void alarm(long token) {
            if (token != TOKEN) {
                machine.alarm(token);
            } else if (acts++ < MOST) {
                client.act();
                context.callAfter(GAP_NANOS, TOKEN);
            } else if (acts == MOST + 1) {
                NotesClient.SERVICES.forEach(service ->
                        client.read(service, Optional.of(context.group().self())));
                context.callAfter(ANSWER_NANOS, TOKEN);
            } else {
                client.checkAnswered();
            }
        }

        @Override
        public void restore(InputStream in) throws IOException {
            machine.restore(new ByteArrayInputStream(flaw.inject(in.readAllBytes())));
        }
    }
}
