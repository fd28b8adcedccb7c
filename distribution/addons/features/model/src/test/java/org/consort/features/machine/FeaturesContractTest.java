package org.consort.features.machine;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.feature.FeatureArchive;
import org.consort.feature.FeatureChange;
import org.consort.feature.Features;
import org.consort.spi.model.ModelFactory;
import org.consort.testkit.abstraction.AbstractionContract;
import org.consort.testkit.sim.SeededRandom;

class FeaturesContractTest extends AbstractionContract {

    private static final int INDEXES = 120;
    private static final FeatureArchive SHOP = Cluster.feature("shop", 1, 100);
    private static final FeatureChange INSTALL = FeatureChange.install(SHOP);

    @Override
    protected ModelFactory factory() {
        return new FeaturesFactory();
    }

    /**
     * Returns a random entry. Its deployment ID or round is a random guess, so most entries arrive too early or too
     * late.
     */
    @Override
    protected ByteBuffer payload(SeededRandom random) {
        long index = random.below(INDEXES);
        String sha256 = SHOP.definition().bundles().get(0).sha256();
        return switch (random.below(8)) {
            case 0 -> Entries.propose(0, Proposal.of(INSTALL, Jars.MAX_BYTES), feature -> Signatures.NONE);
            case 1, 2 ->
                Entries.chunk(
                        index, new Jars.Chunk(sha256, 0, 100), SHOP.jar(sha256).orElseThrow());
            case 3, 4 -> Entries.expire(index);
            case 5 -> Entries.withdraw();
            default -> Entries.report(new Report(new Task(Task.Operation.COMMIT, index, 0), 0, ""));
        };
    }

    @Override
    protected Optional<CompletableFuture<?>> ask(Object api) {
        return Optional.of(((Features) api).submit(INSTALL));
    }
}
