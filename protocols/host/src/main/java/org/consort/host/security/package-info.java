/**
 * The layer between host and transport that authenticates the other end of a link, and authenticates or encrypts its
 * frames. {@code docs/operations/security-levels.md} states the guarantees.
 *
 * <p>Read {@link org.consort.host.security.GroupSecurity} first, then {@link org.consort.host.security.KeyExchange} and
 * {@link org.consort.host.security.SecureChannel}.
 */
@NullMarked
package org.consort.host.security;

import org.jspecify.annotations.NullMarked;
