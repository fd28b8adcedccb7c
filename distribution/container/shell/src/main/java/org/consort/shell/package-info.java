/**
 * The commands to inspect and use groups, for users and scripts, and the socket through which they are run.
 *
 * <p>Read {@link org.consort.shell.GogoCommands} first. A command runs on the thread of its session.
 */
@NullMarked
package org.consort.shell;

import org.jspecify.annotations.NullMarked;
