/**
 * Decides which node's copy of the state the group continues with.
 *
 * <p>Read {@link org.consort.host.admission.policy.RecoveryPolicy} first.
 */
@NullMarked
package org.consort.host.admission.policy;

import org.jspecify.annotations.NullMarked;
