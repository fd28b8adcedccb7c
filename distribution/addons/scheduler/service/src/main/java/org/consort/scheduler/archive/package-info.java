/** Packs and unpacks the files of jobs, at nodes and on the command line. */
@NullMarked
package org.consort.scheduler.archive;

import org.jspecify.annotations.NullMarked;
