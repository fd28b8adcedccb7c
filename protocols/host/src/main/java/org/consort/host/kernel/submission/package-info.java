/**
 * Accepts submissions from any thread, packs them into blocks for the protocol, and returns their outcomes.
 *
 * <p>Read {@link org.consort.host.kernel.submission.SubmissionQueue} first.
 */
@NullMarked
package org.consort.host.kernel.submission;

import org.jspecify.annotations.NullMarked;
