package org.consort.control;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.Outcome;
import org.consort.Registration;

/**
 * Stands in for {@link Control} while its bundle is being updated: rejects submissions, and shows the last known state.
 *
 * @param refusal the answer to every submission
 * @param history when the old version stopped
 * @param statistics when the old version stopped
 */
public record AbsentControl(Outcome.Rejected refusal, History history, Map<String, String> statistics)
        implements Control {

    /** Copies the statistics. */
    public AbsentControl {
        statistics = Map.copyOf(statistics);
    }

    @Override
    public Registration register(String type, Handler handler) {
        throw new IllegalStateException(refusal.detail());
    }

    @Override
    public Registration register(String rule, DecisionFunction judgement) {
        throw new IllegalStateException(refusal.detail());
    }

    @Override
    public CompletableFuture<Conclusion> submit(Change change) {
        return refused();
    }

    @Override
    public CompletableFuture<Conclusion> compareHeads() {
        return refused();
    }

    private CompletableFuture<Conclusion> refused() {
        return CompletableFuture.completedFuture(new Conclusion.Rejected(refusal.reason(), refusal.detail()));
    }
}
