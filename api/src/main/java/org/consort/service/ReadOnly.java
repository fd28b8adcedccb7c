package org.consort.service;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method of a service that never changes the object's state. One replica executes the call, and nothing is
 * written to the log. The call is linearizable: it sees every call that had completed at any member before it began. It
 * may not see an earlier asynchronous call that is still pending.
 *
 * <p>Put it on the method of the interface or of the object. Only the replica's declaration counts. Consort can't
 * verify that the method is read-only: if the method does change the state, the replicas diverge. While no replica can
 * answer directly, as during a failover, the call goes through the log like any other call, so the method may run more
 * than once.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface ReadOnly {}
