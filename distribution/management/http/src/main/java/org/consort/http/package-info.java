/**
 * The HTTP API: access to groups by HTTP and JSON, for any language, for {@code curl} and for external test suites.
 *
 * <p>Read {@link org.consort.http.ServerComponent} first; {@code docs/reference/http.md} is the manual and
 * {@code docs/openapi.yaml} the contract, which a test compares with the {@link org.consort.commands.Routes}. A request
 * runs entirely on a thread of the HTTP server. It waits for the group's answers there, and never on a thread of the
 * group.
 *
 * <p>Other bundles can add pages through the HTTP Whiteboard: they register a {@code jakarta.servlet.Servlet} service
 * with the property {@code osgi.http.whiteboard.servlet.pattern}, for example {@code /metrics}.
 * {@link org.consort.http.AccessFilter} also checks the requests to such pages, so the pages need no protection of
 * their own.
 */
@NullMarked
package org.consort.http;

import org.jspecify.annotations.NullMarked;
