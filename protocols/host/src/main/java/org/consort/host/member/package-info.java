/**
 * One incarnation of this node's member: assembles the parts of the other packages, and runs them on the group's
 * thread.
 *
 * <p>Read {@link org.consort.host.member.LocalMember} first.
 */
@NullMarked
package org.consort.host.member;

import org.jspecify.annotations.NullMarked;
