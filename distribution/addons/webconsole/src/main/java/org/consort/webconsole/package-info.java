/**
 * Integrates Consort into the Apache Felix Web Console, with a page for this node's groups and with access control for
 * the console.
 *
 * <p>Read {@link org.consort.webconsole.GroupsPage} first. The bundle is in {@code webconsole/}, together with the
 * bundles that it needs. They are started if {@code etc/org.consort.http.cfg} has {@code webconsole = true}; see
 * {@code docs/operations/console.md}. Groups are configured on the console's own configuration page, with forms that
 * Consort's host bundle describes.
 */
@NullMarked
package org.consort.webconsole;

import org.jspecify.annotations.NullMarked;
