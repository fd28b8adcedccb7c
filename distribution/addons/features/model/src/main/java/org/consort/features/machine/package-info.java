/**
 * The state machine that decides which OSGi features a group runs. It does not depend on an OSGi framework: each
 * member's {@link org.consort.spi.feature.FeatureRuntime} does the work, and the member reports the result through the
 * log.
 *
 * <p>Read {@link org.consort.features.machine.Rollout} first, which makes the decisions. Then read
 * {@link org.consort.features.machine.RuntimeDriver}, which carries them out at one member.
 */
@NullMarked
package org.consort.features.machine;

import org.jspecify.annotations.NullMarked;
