/**
 * Resolves a network partition: one side yields and rejoins. The yielding side first saves its state in a rescue file.
 *
 * <p>Read {@link org.consort.host.admission.merge.PartitionMerge} first.
 */
@NullMarked
package org.consort.host.admission.merge;

import org.jspecify.annotations.NullMarked;
