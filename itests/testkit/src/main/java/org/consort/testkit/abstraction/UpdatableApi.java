package org.consort.testkit.abstraction;

import java.util.Map;
import org.consort.Outcome;
import org.consort.host.kernel.models.ModelProxy;

/**
 * The API object of a model as users hold it, for testing bundle updates without a group. It is implemented by the same
 * proxy that the host uses.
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
     * Returns an API object whose model is detached. It returns the given results, by method name, and rejects all
     * other calls with {@code BUSY}.
     */
    public static <T> T detached(Class<T> type, Map<String, Object> results) {
        UpdatableApi<T> api = new UpdatableApi<>(type, new Object());
        api.detach(results);
        return api.get();
    }

    /** Returns the API object that users hold. The object stays the same across updates. */
    public T get() {
        return type.cast(proxy.proxy());
    }

    /**
     * Detaches the current version of the model.
     *
     * @param results the map that {@link org.consort.spi.model.Model#detach} returned
     */
    public void detach(Map<String, Object> results) {
        proxy.leave(new Outcome.NotExecuted<>(Outcome.Reason.BUSY, "the model is being updated"), results);
    }

    /** Makes the proxy forward calls to the API object of the model's next version. */
    public void attach(Object api) {
        proxy.enter(api);
        proxy.serve();
    }
}
