/**
 * The scheduler at one member. It accepts submissions, takes jobs from the queue, runs them and records their results.
 *
 * <p>Read {@link org.consort.scheduler.node.JobLifecycle} first, then {@link org.consort.scheduler.node.JobTable}, then
 * {@link org.consort.scheduler.node.JobRunner}. These three classes make the scheduler highly available.
 * {@link org.consort.scheduler.node.AttemptFiles} adds checkpoints and results, and
 * {@link org.consort.scheduler.node.OfferTable} adds jobs with several ranks (ADR 65). The remaining classes deal with
 * processes and configuration.
 */
@NullMarked
package org.consort.scheduler.node;

import org.jspecify.annotations.NullMarked;
