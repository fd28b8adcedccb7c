package org.consort.webconsole;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.apache.felix.webconsole.spi.SecurityProvider;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.servlet.context.ServletContextHelper;

/**
 * Requires one of the node's tokens with the role {@code operate} for the Felix Web Console. The token is required on
 * every address, because the console's users can install bundles and thereby run code as the user of this process. The
 * access filter of Consort's HTTP server has already checked the token, and passes on the name and the role of the
 * token's holder. Without that filter, nobody gets access. The launcher makes the console wait for this provider, so
 * that the console's default user {@code admin} is never accepted.
 */
@Component(service = SecurityProvider.class, property = SecurityProvider.PROPERTY_ID + "=consort")
public final class TokenHolders implements SecurityProvider {

    @Override
    public @Nullable Object authenticate(HttpServletRequest request, HttpServletResponse response) {
        Object holder = request.isUserInRole("operate") ? request.getAttribute(ServletContextHelper.REMOTE_USER) : null;
        if (holder == null) {
            response.setHeader("WWW-Authenticate", "Basic realm=\"consort\"");
            response.setStatus(HttpServletResponse.SC_UNAUTHORIZED);
        }
        return holder;
    }

    /** Always returns true, because every authenticated user has all permissions. */
    @Override
    public boolean authorize(Object user, String role) {
        return true;
    }

    /** Does nothing, because there is no session to end. The console itself makes the browser forget the password. */
    @Override
    public void logout(HttpServletRequest request, HttpServletResponse response) {}
}
