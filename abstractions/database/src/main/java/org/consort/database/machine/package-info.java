/**
 * The state machine of the database. It applies the log on the group's thread; other threads read immutable versions of
 * rows.
 *
 * <p>Read {@link org.consort.database.machine.DatabaseStateMachine} first, then
 * {@link org.consort.database.machine.RowStore}.
 */
@NullMarked
package org.consort.database.machine;

import org.jspecify.annotations.NullMarked;
