/**
 * Makes each instance of a Spring Boot 3.5 or 4 application a member of a group. Applications inject
 * {@link org.consort.Group}, and use {@link org.consort.spring.boot.IfLeader} and
 * {@link org.consort.spring.boot.Leader}. See {@code docs/guide/spring.md}.
 */
@NullMarked
package org.consort.spring.boot;

import org.jspecify.annotations.NullMarked;
