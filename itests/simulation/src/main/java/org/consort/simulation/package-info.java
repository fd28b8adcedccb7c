/**
 * Runs thousands of simulated fault schedules against the real host, ring and models. Read
 * {@link org.consort.simulation.Runs} first. {@link org.consort.simulation.Soak} runs schedules for a given time.
 */
@NullMarked
package org.consort.simulation;

import org.jspecify.annotations.NullMarked;
