/**
 * Finds the nodes of a group through its seeds, and decides whether this node may found the group.
 *
 * <p>Read {@link org.consort.host.discovery.GroupSearch} first.
 */
@NullMarked
package org.consort.host.discovery;

import org.jspecify.annotations.NullMarked;
