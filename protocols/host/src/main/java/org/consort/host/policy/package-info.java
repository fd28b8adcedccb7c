/**
 * Decides whose copy of the state continues.
 *
 * <p>Read {@link org.consort.host.policy.RecoveryPolicy} first.
 */
@NullMarked
package org.consort.host.policy;

import org.jspecify.annotations.NullMarked;
