package org.consort.testkit.abstraction;

import java.util.Map;
import org.consort.Outcome;
import org.consort.host.kernel.models.ModelProxy;

/**
 * The object that users hold of a model, for tests of bundle updates without a group. It uses the host's own proxy.
 *
 * @param <T> the API interface
 */
public final class UpdatableApi<T> {

    private final Class<T> type;
    private final ModelProxy proxy;

    /** Wraps the API object of a model's first version. */
    public UpdatableApi(Class<T> type, Object api) {
        this.type = type;
        this.proxy = ModelProxy.of(type.getSimpleName(), type, api)
                .orElseThrow(() -> new IllegalArgumentException(type.getName() + " is not an interface"));
    }

    /**
     * Returns an API that answers with these results, by method name, and rejects all other calls with {@code BUSY}.
     */
    public static <T> T detached(Class<T> type, Map<String, Object> results) {
        UpdatableApi<T> api = new UpdatableApi<>(type, new Object());
        api.detach(results);
        return api.get();
    }

    /** Returns the object that users hold. It is the same across updates. */
    public T get() {
        return type.cast(proxy.proxy());
    }

    /**
     * Removes the current version.
     *
     * @param results what {@link org.consort.spi.model.Model#detach} returned
     */
    public void detach(Map<String, Object> results) {
        proxy.leave(new Outcome.NotExecuted<>(Outcome.Reason.BUSY, "the model is being updated"), results);
    }

    /** Installs the API object of the next version. */
    public void attach(Object api) {
        proxy.enter(api);
        proxy.serve();
    }
}
