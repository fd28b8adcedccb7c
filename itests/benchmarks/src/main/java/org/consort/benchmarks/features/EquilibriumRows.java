package org.consort.benchmarks.features;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.equilibrium.Agreement;
import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.Average;
import org.consort.equilibrium.Equilibrium;
import org.consort.equilibrium.MaxMap;
import org.consort.equilibrium.Midpoint;

/** Equilibrium agreement. */
final class EquilibriumRows {

    private static final double TOLERANCE = 0.001;

    /** The approximate size of a name and its value in a max-map. */
    private static final int ENTRY_BYTES = 20;

    /** By default, the value of an agreement has at most 64 KiB. */
    private static final int MOST_NAMES = 3000;

    private EquilibriumRows() {}

    static void addTo(RowList rows) {
        Side message = ConsortGroup.tinyMessages(1);
        rows.one("equilibrium.propose", Input.fixed("Average"), Side.consort(EquilibriumRows::proposeNumber), message);
        Side fromAll = Side.of("an ordered message from each member", EquilibriumRows::messageFromEachMember);
        rows.one("equilibrium.freeze", Input.fixed("Average, all propose"), freeze(new Average(TOLERANCE)), fromAll);
        rows.one("equilibrium.freeze", Input.fixed("Midpoint, all propose"), freeze(new Midpoint(TOLERANCE)), fromAll);
        addMaxMap(rows, Function.identity(), 3);
        addMaxMap(rows, Input::nearLimit, Math.min(MOST_NAMES, 3 * rows.sizes().batch()));
    }

    private static void addMaxMap(RowList rows, Function<Input, Input> limit, int names) {
        Input oneName = limit.apply(Input.untouched("1 name of a MaxMap of %d", names));
        rows.one(
                "equilibrium.propose",
                oneName,
                Side.consort(EquilibriumRows::proposeName),
                ConsortGroup.tinyMessages(1));
        rows.one(
                "equilibrium.status",
                oneName,
                Side.consort(EquilibriumRows::status),
                Side.of("Map.copyOf", EquilibriumRows::copy));
        rows.one(
                "equilibrium.freeze",
                limit.apply(Input.touched("MaxMap of %d", names)),
                Side.consort(EquilibriumRows::freezeNames),
                Side.of(
                        "ordered message of its size",
                        trial -> ConsortGroup.submit(trial.withSize(ENTRY_BYTES * trial.size()), 1)));
    }

    private static <T> Members<Agreement<T>> agreement(Trial trial, AgreementKind<T> kind) throws Exception {
        String name = trial.newName();
        Members<Equilibrium> models = ConsortGroup.model(trial, Equilibrium.class);
        Members<Agreement<T>> agreements = models.map(model -> model.agreement(name, kind));
        agreements.all().forEach(agreement -> agreement.open().join());
        trial.closeLater(() -> models.first().drop(name).join());
        return agreements;
    }

    private static String name(int number) {
        return "name-" + number;
    }

    private static Map<String, Long> names(Trial trial) {
        return IntStream.range(0, trial.size()).boxed().collect(Collectors.toMap(EquilibriumRows::name, number -> 0L));
    }

    private static Members<Agreement<Map<String, Long>>> maxMap(Trial trial) throws Exception {
        Members<Agreement<Map<String, Long>>> agreements = agreement(trial, new MaxMap());
        agreements.at(0).propose(names(trial));
        agreements.at(0).freeze().join();
        return agreements;
    }

    private static Operation proposeNumber(Trial trial) throws Exception {
        Members<Agreement<Double>> agreements = agreement(trial, new Average(TOLERANCE));
        return (caller, round) -> agreements.at(round % agreements.size()).propose((double) round);
    }

    private static Side freeze(AgreementKind<Double> kind) {
        return Side.consort(trial -> {
            Members<Agreement<Double>> agreements = agreement(trial, kind);
            return (caller, round) -> {
                for (int member = 0; member < agreements.size(); member++) {
                    agreements.at(member).propose((double) agreements.size() * round + member);
                }
                agreements.at(caller).freeze().join();
            };
        });
    }

    private static Operation messageFromEachMember(Trial trial) throws Exception {
        Members<Group> groups = ConsortGroup.of(trial);
        return (caller, round) -> groups.awaitAll(group -> group.submit(ByteBuffer.allocate(Double.BYTES)));
    }

    private static Operation proposeName(Trial trial) throws Exception {
        Members<Agreement<Map<String, Long>>> agreements = maxMap(trial);
        return (caller, round) ->
                agreements.at(round % agreements.size()).propose(Map.of(name(round % trial.size()), (long) round));
    }

    private static Operation status(Trial trial) throws Exception {
        Agreement<Map<String, Long>> agreement = maxMap(trial).at(0);
        String name = name(1);
        return (caller, round) ->
                Objects.requireNonNull(agreement.status().orElseThrow().value().get(name));
    }

    private static Operation copy(Trial trial) {
        Map<String, Long> names = names(trial);
        String name = name(1);
        return (caller, round) -> Objects.requireNonNull(Map.copyOf(names).get(name));
    }

    private static Operation freezeNames(Trial trial) throws Exception {
        Agreement<Map<String, Long>> agreement = maxMap(trial).at(0);
        return (caller, round) -> {
            agreement.propose(Map.of(name(1), round + 1L));
            agreement.freeze().join();
        };
    }
}
