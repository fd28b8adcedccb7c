/**
 * What all parts of a member share: the settings, the status that users see, and the notes that outlive an incarnation.
 *
 * <p>Read {@link org.consort.host.kernel.context.MemberContext} first.
 */
@NullMarked
package org.consort.host.kernel.context;

import org.jspecify.annotations.NullMarked;
