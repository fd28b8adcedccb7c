package org.consort.host.models;

import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.Outcome;
import org.consort.Reply;
import org.consort.ReplyException;
import org.consort.control.Conclusion;
import org.consort.service.NotExecutedException;
import org.consort.service.Services;
import org.consort.spi.service.ServiceInvoker;

/**
 * Answers the calls of a model's API between two versions of its bundle.
 *
 * @param rejection the outcome of the calls that have no result
 * @param results the last results of the old version, by method name
 */
record DetachedApi(Outcome.Rejected rejection, Map<String, Object> results) {

    Object call(Method method) {
        Object result = results.get(method.getName());
        if (result != null) {
            return result;
        } else if (method.getReturnType() != CompletableFuture.class) {
            throw failure(method);
        }
        Type value = method.getGenericReturnType() instanceof ParameterizedType future
                ? future.getActualTypeArguments()[0]
                : Object.class;
        if (value instanceof ParameterizedType reply && reply.getRawType().equals(Reply.class)) {
            return CompletableFuture.completedFuture(new Reply.Rejected<>(rejection));
        } else if (value.equals(Conclusion.class)) {
            return CompletableFuture.completedFuture(new Conclusion.Rejected(rejection.reason(), rejection.detail()));
        }
        return CompletableFuture.failedFuture(failure(method));
    }

    private RuntimeException failure(Method method) {
        return method.getDeclaringClass() == Services.class || method.getDeclaringClass() == ServiceInvoker.class
                ? new NotExecutedException(rejection.reason(), rejection.detail())
                : new ReplyException(new Reply.Rejected<>(rejection));
    }
}
