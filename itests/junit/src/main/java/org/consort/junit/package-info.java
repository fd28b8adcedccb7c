/** A JUnit 5 and 6 extension for testing applications. Start with {@link org.consort.junit.ConsortExtension}. */
@NullMarked
package org.consort.junit;

import org.jspecify.annotations.NullMarked;
