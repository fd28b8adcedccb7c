package org.consort.spi.service;

import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.consort.spi.replication.TypeArguments;

/**
 * A method of a {@link ServiceInterface}. Its type variables are resolved for that interface.
 *
 * @param method the method to invoke on the object
 * @param signature identifies the method in requests, for example {@code add(long,java.lang.String)}
 * @param parameterTypes the types of the arguments
 * @param returnType the declared return type
 * @param exceptionTypes the exceptions that it declares
 * @param isOverloaded whether the interface has another method with this name and number of parameters
 */
public record ServiceMethod(
        Method method,
        String signature,
        List<Type> parameterTypes,
        Type returnType,
        List<Class<?>> exceptionTypes,
        boolean isOverloaded) {

    /** Copies the lists. */
    public ServiceMethod {
        parameterTypes = List.copyOf(parameterTypes);
        exceptionTypes = List.copyOf(exceptionTypes);
    }

    /**
     * Returns true if the method returns a {@link CompletableFuture}, {@link CompletionStage}, {@link Future} or OSGi
     * {@code Promise}, so that calls do not block.
     */
    public boolean isAsynchronous() {
        Class<?> type = TypeArguments.raw(returnType);
        return type == CompletableFuture.class
                || type == CompletionStage.class
                || type == Future.class
                || type.getName().equals(Futures.PROMISE);
    }

    /**
     * The type of the result. For an asynchronous method, the type with which its future completes.
     *
     * @throws IllegalArgumentException if the method does not declare that type
     */
    public Type resultType() {
        if (!isAsynchronous()) {
            return returnType;
        } else if (returnType instanceof ParameterizedType future) {
            return future.getActualTypeArguments()[0];
        }
        throw new IllegalArgumentException("it does not declare the result type of its future: declare "
                + TypeArguments.raw(returnType).getSimpleName() + "<TYPE>");
    }
}
