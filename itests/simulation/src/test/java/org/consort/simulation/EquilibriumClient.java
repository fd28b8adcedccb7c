package org.consort.simulation;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.consort.ConsortException;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.equilibrium.Agreement;
import org.consort.equilibrium.AgreementError;
import org.consort.equilibrium.AgreementStatus;
import org.consort.equilibrium.Average;
import org.consort.equilibrium.Equilibrium;
import org.consort.equilibrium.MaxMap;
import org.consort.equilibrium.Midpoint;
import org.consort.testkit.sim.SeededRandom;

/** A client at one node that takes part in three agreements, and records the values that it proposes and observes. */
final class EquilibriumClient {

    static final double EPSILON = 0.001;

    private final EquilibriumWorkload all;
    private final Group group;
    private final SeededRandom random;
    private final String name;
    private final Map<String, Long> proposed = new TreeMap<>();
    private int proposals;
    private int openFreezes;
    private Optional<Agreements> agreements = Optional.empty();

    /** The agreements in which this client takes part. */
    private record Agreements(Agreement<Map<String, Long>> seen, Agreement<Double> middle, Agreement<Double> mean) {}

    EquilibriumClient(EquilibriumWorkload all, Group group, SeededRandom random) {
        this.all = all;
        this.group = group;
        this.random = random;
        this.name = group.self().toString();
    }

    MemberId self() {
        return group.self();
    }

    boolean isActive() {
        return group.state() == Group.State.ACTIVE;
    }

    void died() {
        all.included.died(name);
        all.mean.left(name);
    }

    void act() {
        try {
            Agreements to = agreements.orElseGet(this::begin);
            propose(to);
            observe(to);
            if (all.freezes) {
                freezeAny(to);
            }
        } catch (ConsortException e) {
            // The agreement is not open yet, or the model is being updated. The next call tries again.
            agreements.ifPresent(EquilibriumClient::open);
        }
    }

    private Agreements begin() {
        Equilibrium equilibrium = group.get(Equilibrium.class);
        Agreements made = new Agreements(
                equilibrium.agreement("seen", new MaxMap()),
                equilibrium.agreement("middle", new Midpoint(EPSILON)),
                equilibrium.agreement("mean", new Average(EPSILON)));
        agreements = Optional.of(made);
        open(made);
        subscribe(made.seen());
        subscribe(made.middle());
        subscribe(made.mean());
        return made;
    }

    private static void open(Agreements to) {
        to.seen().open();
        to.middle().open();
        to.mean().open();
    }

    private <T> void subscribe(Agreement<T> agreement) {
        agreement.onSettled(
                EPSILON,
                now -> all.settledValuesAgree.observed(
                        name, agreement.name(), now.settled().orElseThrow(), now.value()));
    }

    private void propose(Agreements to) {
        double number = random.between(-50, 50);
        switch (random.below(6)) {
            case 0, 1 -> {
                String prefix = all.hasUniqueNames ? name + "/" + proposals++ + "/" : "n";
                Map<String, Long> value = Map.of(prefix + random.below(12), random.between(-9, 9));
                all.latticeAgreement.proposed(value);
                to.seen().propose(value);
                all.included.proposed(name, value);
                value.forEach((key, mark) -> proposed.merge(key, mark, Math::max));
            }
            case 2 -> {
                all.approximateAgreement.proposed(number);
                to.middle().propose(number);
            }
            case 3 -> {
                to.mean().propose(number);
                all.mean.proposed(name, number);
            }
            default -> {
                // Propose nothing in this step.
            }
        }
    }

    private void freezeAny(Agreements to) {
        switch (random.below(20)) {
            case 0 -> {
                Map<String, Long> before = new TreeMap<>(proposed);
                freeze(to.seen(), value -> {
                    all.latticeAgreement.learned(name + " at freeze " + all.frozen, value);
                    before.entrySet()
                            .removeIf(own -> own.getValue() <= value.getOrDefault(own.getKey(), Long.MIN_VALUE));
                    if (!before.isEmpty()) {
                        all.wrongFreezes.add(name + " froze a value without its proposals " + before);
                    }
                });
            }
            case 1 -> freeze(to.middle(), value -> all.approximateAgreement.held(name, value));
            case 2 -> freeze(to.mean(), value -> {});
            default -> {
                // Freeze nothing in this step.
            }
        }
    }

    private <T> void freeze(Agreement<T> agreement, Consumer<T> check) {
        openFreezes++;
        Outcome.of(agreement.freeze()).thenAccept(outcome -> {
            openFreezes--;
            if (outcome instanceof Outcome.Done<T> done) {
                all.frozen++;
                all.settledValuesAgree.observed(name, agreement.name(), done.receipt(), done.value());
                check.accept(done.value());
            } else if (outcome.isRejected(AgreementError.NOT_SETTLED)) {
                all.wrongFreezes.add(name + " got " + outcome);
            }
        });
    }

    private void observe(Agreements to) {
        to.seen().status().ifPresent(now -> all.latticeAgreement.learned(name, now.value()));
        to.middle().status().ifPresent(now -> all.approximateAgreement.held(name, now.value()));
    }

    /** Records the final values, after all faults have ended. */
    void end() {
        agreements.ifPresent(to -> {
            observe(to);
            to.middle().status().ifPresent(now -> all.approximateAgreement.ended(name, now.value()));
        });
    }

    /** Returns a violation if the final values lack a proposal or the final mean is wrong. */
    Optional<String> finalViolation() {
        Optional<String> missing = agreements
                .flatMap(to -> to.seen().status())
                .flatMap(now -> all.included.violation(name, now.value()))
                .map(wrong -> "ProposalsIncluded: " + wrong);
        return missing.or(() -> agreements
                .flatMap(to -> to.mean().status())
                .flatMap(now -> all.mean.violation(name, now.value()))
                .map(wrong -> "ExactMean: " + wrong));
    }

    /** Returns a violation if a freeze is still pending or an agreement has not settled at the end of the run. */
    Optional<String> unsettled() {
        if (openFreezes > 0) {
            return Optional.of(name + " still waits for " + openFreezes + " freezes");
        }
        return agreements.flatMap(
                to -> unsettled(to.seen()).or(() -> unsettled(to.middle())).or(() -> unsettled(to.mean())));
    }

    private <T> Optional<String> unsettled(Agreement<T> agreement) {
        Optional<AgreementStatus<T>> now = agreement.status();
        return now.filter(standing -> !standing.isSettled())
                .map(standing -> agreement.name() + " at " + name + " ended as " + standing);
    }
}
