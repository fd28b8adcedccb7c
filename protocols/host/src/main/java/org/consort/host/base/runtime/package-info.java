/**
 * What the host needs from its environment: threads, clocks, random numbers, files and the crash reporter. The
 * simulator replaces these, so that a run can be replayed. The queue of user callbacks is here, too.
 *
 * <p>Read {@link org.consort.host.base.runtime.Environment} first.
 */
@NullMarked
package org.consort.host.base.runtime;

import org.jspecify.annotations.NullMarked;
