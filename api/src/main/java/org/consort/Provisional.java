package org.consort;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a package, type, constructor or method that may change or be removed in any minor release. The mark also covers
 * everything that the marked element contains. You may use such an element, but expect to adapt your code when you
 * upgrade; the changelog lists each change. See {@code docs/reference/compatibility.md}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.PACKAGE, ElementType.TYPE, ElementType.CONSTRUCTOR, ElementType.METHOD})
public @interface Provisional {}
