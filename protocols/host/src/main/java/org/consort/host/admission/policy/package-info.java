/**
 * Decides whose copy of the state continues.
 *
 * <p>Read {@link org.consort.host.admission.policy.RecoveryPolicy} first.
 */
@NullMarked
package org.consort.host.admission.policy;

import org.jspecify.annotations.NullMarked;
