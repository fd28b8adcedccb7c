package org.consort.spring.boot;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.consort.objects.Grant;

/**
 * Runs a method of a bean each time that this instance becomes the leader of an election. An election has at most one
 * such method. The method must return {@code void}, and take either no parameter or a {@link Grant}.
 *
 * <p>The method has its own thread, which is interrupted when leadership is lost or the application stops. The method
 * must then return. If it returns earlier, the instance remains leader. If it throws, the instance steps down, and
 * enters the election again after a second.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface Leader {

    /**
     * The name of the election. Within an application, all annotations that name the same election share one candidate.
     */
    String value();
}
