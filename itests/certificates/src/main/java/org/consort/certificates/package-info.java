/**
 * Certificates for tests: an {@link org.consort.certificates.Authority} signs them in this process, in milliseconds.
 */
@NullMarked
package org.consort.certificates;

import org.jspecify.annotations.NullMarked;
