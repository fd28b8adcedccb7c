package org.consort.console;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;

/** Serves the files of the page. All of them are listed by name, so that no other file can be requested. */
final class Pages extends HttpServlet {

    private static final long serialVersionUID = 1L;

    /**
     * Allows no external and no inline content, so that the name of a member or a message can do no harm even if it
     * became markup.
     */
    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
                    + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
        String path = Optional.ofNullable(request.getPathInfo()).orElse("/");
        String name = path.equals("/") ? "index.html" : path.substring(1);
        Optional<byte[]> file = read(name);
        if (file.isEmpty()) {
            response.sendError(HttpServletResponse.SC_NOT_FOUND, "no such file in the console; its start page is /");
            return;
        }
        response.setContentType(TYPES.get(name.substring(name.lastIndexOf('.') + 1)));
        response.setCharacterEncoding("UTF-8");
        response.setHeader("Content-Security-Policy", POLICY);
        response.setHeader("X-Content-Type-Options", "nosniff");
        response.setHeader("Referrer-Policy", "no-referrer");
        // The next request may reach another version of the bundle.
        response.setHeader("Cache-Control", "no-cache");
        response.setContentLength(file.get().length);
        response.getOutputStream().write(file.get());
    }

    /** Returns a file of the page, or empty if there is no file of this name. */
    static Optional<byte[]> read(String name) throws IOException {
        if (!name.matches("[a-z]+\\.(html|css|js|svg)")) {
            return Optional.empty();
        }
        try (InputStream in = Pages.class.getResourceAsStream("page/" + name)) {
            return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
        }
    }
}
