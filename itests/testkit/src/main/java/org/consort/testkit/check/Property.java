package org.consort.testkit.check;

import java.util.List;
import java.util.Optional;

/** An invariant that every history must satisfy. */
public interface Property {

    /** Returns a description of the first violation, or empty if there is none. */
    Optional<String> violation(History history);

    /** Returns all properties, starting with the properties whose violations are easiest to diagnose. */
    static List<Property> all() {
        return List.of(
                new NoCreation(),
                new NoDuplicate(),
                new RemainingCopiesContinue(),
                new TotalOrder(),
                new GapFreeness(),
                new FifoPerSender(),
                new AgreedPredecessorView(),
                new SelfInclusion(),
                new MajorityContinues(),
                new SameView(),
                new Uniformity(),
                new TransferEqualsReplay(),
                new ExactlyOnceAcrossEpochs(),
                new OutcomeTruth(),
                new AcknowledgedStays(),
                new AcknowledgedSurvives(),
                new Linearizability(),
                new Liveness());
    }

    /**
     * Returns the first violation of any property, prefixed with the property's name. The history before a new timeline
     * is also checked separately.
     */
    static Optional<String> firstViolation(History history) {
        Optional<String> before = history.beforeNewTimeline().flatMap(Property::firstViolation);
        return before.isPresent() ? before : violationOf(history);
    }

    private static Optional<String> violationOf(History history) {
        return all().stream()
                .map(p -> p.violation(history).map(v -> p.getClass().getSimpleName() + ": " + v))
                .flatMap(Optional::stream)
                .findFirst();
    }
}
