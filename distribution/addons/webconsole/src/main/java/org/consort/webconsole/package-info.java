/**
 * Consort in the Apache Felix Web Console: a page for this node's groups, and access control for the console.
 *
 * <p>Read {@link org.consort.webconsole.GroupsPage} first. The bundle is in {@code webconsole/} together with those
 * that it needs. They are started if {@code etc/org.consort.http.cfg} has {@code webconsole = true}; see
 * {@code docs/operations/console.md}. Groups are configured on the console's own page, with the forms that the host
 * describes.
 */
@NullMarked
package org.consort.webconsole;

import org.jspecify.annotations.NullMarked;
