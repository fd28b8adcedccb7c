package org.consort.simulation;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.equilibrium.machine.EquilibriumFactory;
import org.consort.spi.Settings;
import org.consort.spi.model.Model;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.consort.testkit.check.ApproximateAgreement;
import org.consort.testkit.check.ExactMean;
import org.consort.testkit.check.LatticeAgreement;
import org.consort.testkit.check.ProposalsIncluded;
import org.consort.testkit.check.SettledValuesAgree;
import org.consort.testkit.sim.SeededRandom;

/**
 * Wraps the equilibrium model, drops some of its messages, and adds a client at each node. The client proposes values
 * from time to time, across all incarnations and all versions of the model.
 */
final class EquilibriumWorkload extends WrappedFactory {

    private static final long GAP_NANOS = 9_000_000L;
    private static final int MOST = 100;

    final LatticeAgreement latticeAgreement = new LatticeAgreement();
    final ProposalsIncluded included = new ProposalsIncluded();
    final ApproximateAgreement approximateAgreement = new ApproximateAgreement(EquilibriumClient.EPSILON);
    final ExactMean mean = new ExactMean();
    final SettledValuesAgree settledValuesAgree = new SettledValuesAgree();
    final List<String> wrongFreezes = new ArrayList<>();
    private final Map<Group, EquilibriumClient> clients = new IdentityHashMap<>();
    private final EquilibriumFlaw flaw;
    private final SeededRandom random;
    private final double loss;

    /**
     * True if each proposal to the map uses a unique key, so that a later proposal cannot hide the loss of an earlier
     * proposal.
     */
    boolean hasUniqueNames;

    /** True if the clients also freeze the agreements. */
    boolean freezes;

    /** The number of freezes that have succeeded. */
    int frozen;

    EquilibriumWorkload(long seed, EquilibriumFlaw flaw) {
        super(new EquilibriumFactory());
        this.random = new SeededRandom(seed);
        this.flaw = flaw;
        this.loss = random.below(5) / 10.0;
    }

    /**
     * Returns the first violation, prefixed with the name of the violated property.
     *
     * @param alive the members that are alive at the end
     */
    Optional<String> violation(Set<MemberId> alive) {
        List<EquilibriumClient> left = clients.values().stream()
                .filter(each -> alive.contains(each.self()))
                .toList();
        clients.values().stream().filter(each -> !left.contains(each)).forEach(EquilibriumClient::died);
        Optional<String> wrong = latticeAgreement
                .violation()
                .map(v -> "LatticeAgreement: " + v)
                .or(() -> settledValuesAgree.violation().map(v -> "SettledValuesAgree: " + v))
                .or(() -> wrongFreezes.stream().findFirst().map(v -> "Freeze: " + v));
        // A blocked group never settles, so the final values are checked only if all survivors are active.
        return wrong.isPresent() || !left.stream().allMatch(EquilibriumClient::isActive) ? wrong : finalViolation(left);
    }

    private Optional<String> finalViolation(List<EquilibriumClient> left) {
        left.forEach(EquilibriumClient::end);
        return first(left, EquilibriumClient::finalViolation)
                .or(() -> latticeAgreement.violation().map(v -> "LatticeAgreement: " + v))
                .or(() -> approximateAgreement.violation().map(v -> "ApproximateAgreement: " + v))
                .or(() -> first(left, EquilibriumClient::unsettled).map(v -> "Settling: " + v));
    }

    private static Optional<String> first(
            List<EquilibriumClient> clients, Function<EquilibriumClient, Optional<String>> wrong) {
        return clients.stream().map(wrong).flatMap(Optional::stream).findFirst();
    }

    @Override
    public Model create(Settings settings, Group group) {
        Model model = wrapped.create(settings, group);
        EquilibriumClient client = clients.computeIfAbsent(group, g -> new EquilibriumClient(this, g, random.split()));
        return new Model() {
            @Override
            public Object api() {
                return model.api();
            }

            @Override
            public void attach(ConcurrentMap<String, Object> shared) {
                model.attach(shared);
            }

            @Override
            public Map<String, Object> detach() {
                return model.detach();
            }

            @Override
            public StateMachine machine(StateMachineContext context) {
                StateMachine machine = model.machine(flaw.inject(context));
                return new ClientDriver(
                        new LossyMachine(machine, random.split(), loss, flaw),
                        context,
                        new ClientDriver.Options(GAP_NANOS, MOST, client::act, () -> {}, List::of));
            }
        };
    }
}
