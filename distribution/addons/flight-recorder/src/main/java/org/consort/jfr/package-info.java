/**
 * Records the events of groups with Java Flight Recorder.
 *
 * <p>Read {@link org.consort.jfr.EventRecorder} first. See {@code docs/operations/monitoring.md}.
 */
@NullMarked
package org.consort.jfr;

import org.jspecify.annotations.NullMarked;
