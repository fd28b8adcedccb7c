/**
 * Finds the nodes of a group through its seeds, and decides whether this node may bootstrap the group.
 *
 * <p>Read {@link org.consort.host.admission.discovery.GroupSearch} first.
 */
@NullMarked
package org.consort.host.admission.discovery;

import org.jspecify.annotations.NullMarked;
