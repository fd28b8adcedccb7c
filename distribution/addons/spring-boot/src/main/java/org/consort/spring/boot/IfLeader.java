package org.consort.spring.boot;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Skips calls of a bean's method unless this instance leads an election. It is meant for {@code @Scheduled} methods.
 *
 * <p>A call is skipped silently only if another instance leads. While there is no leader, a call waits for the election
 * for up to {@code consort.leader.timeout}, and is then skipped with a warning. A scheduled method that has timed out
 * does not wait again until there has been a leader, so that it does not delay other jobs.
 *
 * <p>When the application stops, running calls finish before another instance leads. When leadership is lost, running
 * calls are interrupted.
 *
 * <p>The method must return {@code void}, and must not be private, static, final, or a lifecycle callback such as
 * {@code @PostConstruct}. As with {@code @Transactional}, a proxy makes the check, so it does not apply to calls from
 * within the same bean.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface IfLeader {

    /**
     * The name of the election, in which {@code ${...}} placeholders are resolved. Within an application, all
     * annotations that name the same election share one candidate.
     */
    String value();
}
