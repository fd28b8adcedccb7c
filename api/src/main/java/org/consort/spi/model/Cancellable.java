package org.consort.spi.model;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method of a model's API whose request may wait indefinitely, for example for a lock or for other members. The
 * method returns a {@link java.util.concurrent.CompletableFuture}, and the model must withdraw the request when someone
 * else cancels or completes that future.
 *
 * <p>When a bundle stops, the node fails the futures of the bundle's waiting calls with an
 * {@link org.consort.OutcomeUnknownException}. Calls of methods without this annotation run to completion. Put the
 * annotation on the method of the API's interface.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Cancellable {}
