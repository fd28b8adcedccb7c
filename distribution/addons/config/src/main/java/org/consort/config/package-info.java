/**
 * Keeps chosen Config Admin configurations the same on all members, and forwards chosen Event Admin topics. See ADR 90.
 *
 * <p>Read {@link org.consort.config.LocalConfiguration} first: it decides what counts as an edit. Then read
 * {@link org.consort.config.Reconciler}, which exchanges edits and versions with the group. Neither uses OSGi.
 */
@NullMarked
package org.consort.config;

import org.jspecify.annotations.NullMarked;
