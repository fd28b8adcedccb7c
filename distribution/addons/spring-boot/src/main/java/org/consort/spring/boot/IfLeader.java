package org.consort.spring.boot;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Skips calls of a bean's method unless this instance leads an election. It is meant for {@code @Scheduled} methods.
 *
 * <p>A call is skipped silently only if another instance leads. While none does, it waits for the election for up to
 * {@code consort.leader.timeout}, and then gives up with a warning. A scheduled method that has given up does not wait
 * again until there has been a leader, so that it does not hold up other jobs.
 *
 * <p>When the application stops, running calls finish before another instance leads. When leadership is lost, they are
 * interrupted.
 *
 * <p>The method returns {@code void}, and is not private, static, final, or a lifecycle callback such as
 * {@code @PostConstruct}. As with {@code @Transactional}, a proxy makes the check, so it does not apply to calls from
 * within the same bean.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface IfLeader {

    /**
     * The name of the election, in which {@code ${...}} placeholders are resolved. The annotations of an application
     * that have the same name share one candidate.
     */
    String value();
}
