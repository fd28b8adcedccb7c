package org.consort.host.kernel.models;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.Outcome;
import org.consort.spi.ValueFuture;

/**
 * Answers the calls to a model's API while its bundle is being updated, so that no version is available.
 *
 * @param rejection the failure for the calls that have no stored result
 * @param results the last results of the old version, by method name
 */
record DetachedApi(Outcome.NotExecuted<?> rejection, Map<String, Object> results) {

    Object call(Method method) {
        Object result = results.get(method.getName());
        if (result != null) {
            return result;
        } else if (method.getReturnType() != CompletableFuture.class) {
            throw rejection.exception();
        }
        return ValueFuture.failed(rejection);
    }
}
