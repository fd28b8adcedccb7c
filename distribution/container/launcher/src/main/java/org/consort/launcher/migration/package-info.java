/**
 * Converts the logs and backups of format 1 to a backup of format 2, which nodes restore. Only {@code consort migrate}
 * uses this package. Classes whose names begin with {@code Old} repeat the rules of format 1, so their constants and
 * decisions must never change.
 */
@NullMarked
package org.consort.launcher.migration;

import org.jspecify.annotations.NullMarked;
