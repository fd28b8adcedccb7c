package org.consort.http;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.URI;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consort.commands.Problem;
import org.consort.commands.Refusals;
import org.consort.internal.ClientConnection;
import org.consort.internal.TokenFile;
import org.consort.spi.access.Role;
import org.jspecify.annotations.Nullable;
import org.osgi.service.servlet.context.ServletContextHelper;
import org.osgi.service.servlet.whiteboard.Preprocessor;

/**
 * Checks each request before any servlet of the server sees it. A web page that is open in a browser on this machine
 * must not reach the groups. So the filter refuses requests that come from pages of other servers (cross-site request
 * forgery) and, where no credentials are required, requests to a host name that is not this server's (DNS rebinding).
 * The filter also forbids other sites to show this server's pages in frames, which could hide what the user clicks on
 * (clickjacking). Without a token, only this node's own user gets more than the health probes and the metrics (ADR 35).
 */
final class AccessFilter implements Preprocessor {

    /**
     * The paths that are exempt from all checks, because health probes have no credentials and may use any host name
     * for a pod. The responses contain no member names.
     */
    private static final Set<String> OPEN = Set.of("/health/live", "/health/ready", "/health/healthy");

    /** The path that every user of the machine may read, unless credentials are configured. */
    private static final String METRICS = "/metrics";

    private static final Set<String> READING = Set.of("GET", "HEAD", "OPTIONS");

    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "[::1]");

    private final Set<String> names = new TreeSet<>(LOOPBACK);
    private final Set<String> given = new TreeSet<>();
    private final boolean requiresToken;
    private final TokenFile tokens;
    private final AuditLog audit;
    private final Consumer<ServletRequest> admitted;
    private final Function<HttpServletRequest, Optional<Role>> roles;

    /**
     * Creates a filter that requires a token for all requests only if {@code credentials} is configured. Otherwise,
     * this node's own user needs a token only for some requests: see {@link Refusals#unauthenticated}.
     *
     * @param roles returns the role that a request needs, if it is for a route of the API
     */
    AccessFilter(
            HttpSettings settings,
            TokenFile tokens,
            AuditLog audit,
            Consumer<ServletRequest> admitted,
            Function<HttpServletRequest, Optional<Role>> roles) {
        names.add(settings.host().contains(":") ? "[" + settings.host() + "]" : settings.host());
        settings.names().forEach(name -> given.add(name.toLowerCase(Locale.ROOT)));
        names.addAll(given);
        this.requiresToken = settings.credentials().isPresent();
        this.tokens = tokens;
        this.audit = audit;
        this.admitted = admitted;
        this.roles = roles;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        HttpServletRequest asked = (HttpServletRequest) request;
        BodyReader.closeUnlessRead(asked, (HttpServletResponse) response);
        try {
            if (!OPEN.contains(asked.getRequestURI())) {
                asked = check(asked);
                admitted.accept(asked);
            }
        } catch (Problem e) {
            if (e.response().status() != Problem.UNAVAILABLE) {
                audit.denied(asked, e.response().status());
            }
            ProblemPage.send(e, asked, (HttpServletResponse) response);
            return;
        }
        ((HttpServletResponse) response).setHeader("X-Frame-Options", "SAMEORIGIN");
        chain.doFilter(asked, response);
    }

    /**
     * Checks the host, origin and token of a request, and returns the request with the client's name and role attached.
     */
    private HttpServletRequest check(HttpServletRequest request) {
        String host = request.getHeader("Host");
        if (host == null || !requiresToken && !names.contains(nameOf(host))) {
            throw new Problem(
                    Problem.MISDIRECTED,
                    "wrong-host",
                    "'" + host + "' is not a name of this server: use " + String.join(" or ", names)
                            + ", or add the name to 'names' in org.consort.http.cfg");
        }
        String origin = request.getHeader("Origin");
        if (origin != null && !isOwn(origin, host)) {
            throw new Problem(
                    Problem.FORBIDDEN,
                    "wrong-origin",
                    "a page from '" + origin + "' is not allowed to access the groups of '" + host + "'");
        }
        if ("cross-site".equals(request.getHeader("Sec-Fetch-Site"))
                && !request.getMethod().equals("GET")) {
            throw new Problem(
                    Problem.FORBIDDEN, "wrong-origin", "a page from another site is not allowed to access groups");
        }
        Optional<TokenFile.Client> client = client(request.getHeader("Authorization"));
        if (client.isEmpty()) {
            if (requiresToken) {
                throw Refusals.unauthenticated("");
            } else if (!request.getRequestURI().equals(METRICS) && !ConnectionOwner.isOwn(request)) {
                throw otherUser();
            }
            return request;
        }
        // Servlets and the audit log read the client's name with 'getRemoteUser'.
        request.setAttribute(ServletContextHelper.REMOTE_USER, client.get().name());
        Role role = client.get().role();
        if (role == Role.READ && !READING.contains(request.getMethod())) {
            throw Refusals.missingRole(roles.apply(request)
                    .filter(needed -> needed.includes(Role.WRITE))
                    .orElse(Role.WRITE));
        }
        return new HttpServletRequestWrapper(request) {
            @Override
            public boolean isUserInRole(String name) {
                return Role.of(name).filter(role::includes).isPresent();
            }
        };
    }

    private static Problem otherUser() {
        String why = ClientConnection.isOwnerVisible()
                ? "only the node's own user needs no token, and only without a proxy"
                : "this system does not show which user a client runs as";
        return Refusals.unauthenticated(
                why + ". The tokens are in the file http-tokens in the node's data directory: ");
    }

    private Optional<TokenFile.Client> client(@Nullable String authorization) {
        return authorization == null ? Optional.empty() : tokens.clientOfHeader(authorization);
    }

    /** Returns the host name in a {@code Host} header, without the port. */
    private static String nameOf(String host) {
        int colon = host.lastIndexOf(':');
        return (colon > host.lastIndexOf(']') ? host.substring(0, colon) : host).toLowerCase(Locale.ROOT);
    }

    /**
     * Returns true if the origin of a page is this server or one of the configured names, such as the name of a proxy.
     */
    private boolean isOwn(String origin, String host) {
        try {
            String authority = String.valueOf(URI.create(origin).getRawAuthority());
            return host.equalsIgnoreCase(authority) || given.contains(nameOf(authority));
        } catch (IllegalArgumentException e) {
            // The origin is not a URL. For example, a page without an origin sends 'null'.
            return false;
        }
    }
}
