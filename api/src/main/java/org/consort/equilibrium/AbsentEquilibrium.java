package org.consort.equilibrium;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.Outcome;
import org.consort.Registration;
import org.consort.Reply;
import org.consort.ReplyException;

/**
 * Stands in for {@link Equilibrium} while its bundle is being updated: rejects requests, and shows the agreements as they were.
 *
 * @param refusal the reply to all requests
 * @param agreements the agreements when the old version stopped
 * @param statistics the statistics at that time
 */
public record AbsentEquilibrium(
        Outcome.Rejected refusal, Map<String, AgreementInfo> agreements, Map<String, String> statistics)
        implements Equilibrium {

    /** Copies the maps. */
    public AbsentEquilibrium {
        agreements = Map.copyOf(agreements);
        statistics = Map.copyOf(statistics);
    }

    @Override
    public CompletableFuture<Reply<Long>> open(String name, AgreementKind<?> kind) {
        return rejected();
    }

    @Override
    public CompletableFuture<Reply<Long>> drop(String name) {
        return rejected();
    }

    @Override
    public <T> void propose(String name, AgreementKind<T> kind, T value) {
        throw absent();
    }

    @Override
    public <T> Optional<AgreementStatus<T>> view(String name, AgreementKind<T> kind) {
        throw absent();
    }

    @Override
    public <T> Registration onSettled(String name, AgreementKind<T> kind, double epsilon, SettledListener<T> listener) {
        throw absent();
    }

    @Override
    public <T> CompletableFuture<Reply<T>> freeze(String name, AgreementKind<T> kind) {
        return rejected();
    }

    @Override
    public <T> Optional<FrozenValue<T>> frozen(String name, AgreementKind<T> kind) {
        throw absent();
    }

    @Override
    public Registration contraction(String name, MoveFunction function) {
        throw absent();
    }

    private ReplyException absent() {
        return new ReplyException(new Reply.Rejected<>(refusal));
    }

    private <T> CompletableFuture<Reply<T>> rejected() {
        return CompletableFuture.completedFuture(new Reply.Rejected<>(refusal));
    }
}
