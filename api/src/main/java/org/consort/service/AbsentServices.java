package org.consort.service;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.Outcome;
import org.consort.Registration;
import org.consort.spi.replication.ReplicationAlgorithm;
import org.consort.spi.replication.ValueEncoding;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for {@link Services} while its bundle is being updated: rejects calls, and shows the services as they were.
 *
 * @param refusal the outcome of all calls
 * @param list the services when the old version stopped
 * @param statistics the statistics at that time
 */
public record AbsentServices(Outcome.Rejected refusal, Map<String, ServiceInfo> list, Map<String, String> statistics)
        implements Services {

    /** Copies the maps. */
    public AbsentServices {
        list = Map.copyOf(list);
        statistics = Map.copyOf(statistics);
    }

    @Override
    public Registration register(ServiceSpec<?> spec) {
        throw new IllegalStateException(refusal.detail());
    }

    @Override
    public Registration install(ReplicationAlgorithm algorithm) {
        throw new IllegalStateException(refusal.detail());
    }

    @Override
    public Registration install(ValueEncoding encoding) {
        throw new IllegalStateException(refusal.detail());
    }

    @Override
    public CompletableFuture<ServiceInfo> ready(String name) {
        return CompletableFuture.failedFuture(new NotExecutedException(refusal.reason(), refusal.detail()));
    }

    @Override
    public CompletableFuture<Void> remove(String name) {
        return CompletableFuture.failedFuture(new NotExecutedException(refusal.reason(), refusal.detail()));
    }

    /** Only checks the name, and that the type is an interface. The next version refuses calls that it can't encode. */
    @Override
    public void check(Class<?> type, String name) {
        ServiceNames.check(name);
        if (!type.isInterface()) {
            throw new IllegalArgumentException(type.getName() + " is not an interface");
        }
    }

    @Override
    public CompletableFuture<@Nullable Object> invoke(Invocation invocation) {
        return CompletableFuture.failedFuture(new NotExecutedException(refusal.reason(), refusal.detail()));
    }

    @Override
    public @Nullable Object await(Invocation invocation, Duration timeout) {
        throw new NotExecutedException(refusal.reason(), refusal.detail());
    }

    @Override
    public Registration watch(Consumer<Map<String, ServiceInfo>> listener) {
        throw new IllegalStateException(refusal.detail());
    }

    @Override
    public ValueEncoding encoding() {
        throw new IllegalStateException(refusal.detail());
    }
}
