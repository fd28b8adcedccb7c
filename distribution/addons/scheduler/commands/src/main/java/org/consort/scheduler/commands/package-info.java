/**
 * The commands and routes for jobs, and their part of the console.
 *
 * <p>Read {@link org.consort.scheduler.commands.SchedulerExtension} first.
 */
@NullMarked
package org.consort.scheduler.commands;

import org.jspecify.annotations.NullMarked;
