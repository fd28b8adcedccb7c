/**
 * The layer between host and transport that authenticates the other end of a link, and authenticates or encrypts its
 * frames. {@code docs/operations/security-levels.md} states the guarantees.
 *
 * <p>Read {@link org.consort.host.base.security.GroupSecurity} first, then
 * {@link org.consort.host.base.security.KeyExchange} and {@link org.consort.host.base.security.SecureChannel}.
 */
@NullMarked
package org.consort.host.base.security;

import org.jspecify.annotations.NullMarked;
