package org.consort.simulation;

import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consort.Group;
import org.consort.memory.Memory;
import org.consort.memory.machine.MemoryFactory;
import org.consort.spi.Settings;
import org.consort.spi.model.Model;
import org.consort.testkit.sim.SeededRandom;

/**
 * Wraps the shared memory model so that the nodes run one litmus program after the other, each on its own variables.
 */
final class LitmusModel extends WrappedFactory {

    static final String REGION = "litmus";
    static final long SIZE = 1 << 20;

    private static final int ROUND_BYTES = 512;
    private static final int VARIABLE_BYTES = 256;
    private static final int REGISTERS = 4;
    private static final int THREADS = 4;
    private static final int MAX_PROMPTS = 150;
    private static final long GAP_NANOS = 1_000_000L;
    private static final int MOST = 1_400;

    private final Map<Group, LitmusThread> threads = new IdentityHashMap<>();
    private final List<Litmus> programs = Litmus.all();
    private final Map<String, Integer> seen;
    private final Map<String, Integer> rounds;
    private final MemoryFlaw flaw;
    private final SeededRandom random;
    private final int first;
    private final long[] registers = new long[REGISTERS];
    private final boolean[] done = new boolean[THREADS];
    private int round;
    private int signals;
    private int prompts;
    private boolean spoiled;

    /**
     * Creates a model that starts with a random program.
     *
     * @param rounds counts how often each program ran to completion
     * @param seen counts how often each program's anomaly was observed
     */
    LitmusModel(long seed, MemoryFlaw flaw, Map<String, Integer> rounds, Map<String, Integer> seen) {
        super(new MemoryFactory());
        this.random = new SeededRandom(seed);
        this.flaw = flaw;
        this.rounds = rounds;
        this.seen = seen;
        this.first = random.below(programs.size());
    }

    static String key(Litmus litmus) {
        return litmus.name() + ", " + litmus.mode();
    }

    /** Returns the current program. */
    Litmus program() {
        return programs.get((first + round) % programs.size());
    }

    int round() {
        return round;
    }

    /** Returns true if the region has no room for another round. */
    boolean isOver() {
        return (round + 1L) * ROUND_BYTES > SIZE;
    }

    long offset(int variable) {
        return (long) round * ROUND_BYTES + (long) variable * VARIABLE_BYTES;
    }

    void register(int number, long value) {
        registers[number] = value;
    }

    long register(int number) {
        return registers[number];
    }

    void signal(int inRound) {
        signals += inRound == round ? 1 : 0;
    }

    int signals() {
        return signals;
    }

    /** Discards the result of this round, for example because one of its requests failed. */
    void discardRound(int ofRound) {
        spoiled |= ofRound == round;
    }

    void done(int thread) {
        done[thread] = true;
        boolean all = true;
        for (int i = 0; i < program().threads().size(); i++) {
            all &= done[i];
        }
        if (all) {
            if (!spoiled) {
                String key = key(program());
                rounds.merge(key, 1, Integer::sum);
                seen.merge(key, program().anomaly().test(registers) ? 1 : 0, Integer::sum);
            }
            next();
        }
    }

    /** Counts a scheduling turn of any thread. A round that takes too many turns is abandoned. */
    void prompted() {
        if (++prompts > MAX_PROMPTS * THREADS) {
            next();
        }
    }

    private void next() {
        round++;
        signals = 0;
        prompts = 0;
        spoiled = false;
        Arrays.fill(registers, 0);
        Arrays.fill(done, false);
    }

    @Override
    public Model create(Settings settings, Group group) {
        Model model = wrapped.create(settings, group);
        return withMachine(
                model,
                context -> new ClientDriver(
                        model.machine(flaw.inject(context)),
                        context,
                        new ClientDriver.Options(
                                GAP_NANOS,
                                MOST,
                                () -> thread(group).prompt(group.get(Memory.class)),
                                () -> {},
                                flaw.entryMutator())));
    }

    /** Returns the litmus thread of a node. A restarted node takes over the role of its predecessor. */
    private LitmusThread thread(Group group) {
        return threads.computeIfAbsent(
                group,
                g -> new LitmusThread(this, random.split(), g.self().name().charAt(0) - 'a'));
    }

    /** Returns a map with a counter for each program, initially 0. */
    static Map<String, Integer> counts() {
        Map<String, Integer> counts = new TreeMap<>();
        Litmus.all().forEach(litmus -> counts.put(key(litmus), 0));
        return counts;
    }
}
