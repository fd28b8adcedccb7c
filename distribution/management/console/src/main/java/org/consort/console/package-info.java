/**
 * The console: a web page that shows the activity of a node's groups, and that can change their protocol, transport and
 * security.
 *
 * <p>Read {@link org.consort.console.Console} first; {@code docs/operations/console.md} is the manual. The page is
 * written by hand, without a build step; its files are in {@code page/}, and {@code app.js} is the entry point. It uses
 * nothing but the public HTTP API.
 */
@NullMarked
package org.consort.console;

import org.jspecify.annotations.NullMarked;
