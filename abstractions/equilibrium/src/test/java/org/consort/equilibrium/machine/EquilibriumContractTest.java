package org.consort.equilibrium.machine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.AgreementStatus;
import org.consort.equilibrium.Average;
import org.consort.equilibrium.Equilibrium;
import org.consort.equilibrium.MaxMap;
import org.consort.equilibrium.SettledListener;
import org.consort.spi.model.ModelFactory;
import org.consort.testkit.abstraction.AbstractionContract;
import org.consort.testkit.sim.SeededRandom;

class EquilibriumContractTest extends AbstractionContract {

    private static final AgreementKind<Double> AVERAGE = new Average(0.5);
    private static final AgreementKind<Map<String, Long>> JOIN = new MaxMap();
    private static final long VIEW = 1;

    @Override
    protected ModelFactory factory() {
        return new EquilibriumFactory();
    }

    @Override
    protected boolean register(Object api, Consumer<String> heard) {
        ((Equilibrium) api).onSettled("average", AVERAGE, 1, new SettledListener<>() {
            @Override
            public void settled(AgreementStatus<Double> standing) {
                heard.accept(standing.toString());
            }

            @Override
            public void revoked(Receipt receipt) {
                heard.accept("revoked " + receipt);
            }
        });
        return true;
    }

    @Override
    protected Optional<CompletableFuture<?>> ask(Object api) {
        return Optional.of(Outcome.of(((Equilibrium) api).freeze("average", AVERAGE)));
    }

    @Override
    protected ByteBuffer payload(SeededRandom random) {
        // An agreement's ID is the index of the log entry that opened it. The agreements in this test are opened by
        // early entries, so their IDs are small.
        long id = random.between(2, 6);
        return switch (random.below(16)) {
            case 0, 1 -> RequestCodec.open("average", AVERAGE);
            case 2, 3 -> RequestCodec.open("join", JOIN);
            case 4 -> random.chance(0.03) ? RequestCodec.drop("average") : RequestCodec.open("join", AVERAGE);
            case 5 -> random.chance(0.3) ? RequestCodec.retract(id) : RequestCodec.abort(id, random.between(2, 40));
            case 6 -> ByteBuffer.wrap(new byte[] {3, 2, 0, (byte) random.any()});
            case 7 -> RequestCodec.freeze(id, Optional.of(table(random.below(2)).digest()));
            default -> report(id, random);
        };
    }

    private static ByteBuffer report(long id, SeededRandom random) {
        HeldValue held =
                random.chance(0.3) ? LatticeElement.of(Map.of("n" + random.below(2), 1L), "a") : table(random.below(2));
        return RequestCodec.report(id, random.chance(0.9) ? VIEW : 7, held.digest(), Optional.of(held));
    }

    private static NumberTable table(int value) {
        List<NumberReport> reports = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            reports.add(NumberReport.SILENT.propose(value).hold(value).next());
        }
        return new NumberTable(reports);
    }
}
