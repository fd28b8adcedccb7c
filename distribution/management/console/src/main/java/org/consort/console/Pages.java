package org.consort.console;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.commands.NodeServices;

/** Serves the files of the page, and the scripts of extensions. No other file can be requested. */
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

    private static final Pattern SCRIPT = Pattern.compile("extension-(.+)\\.js");

    private final transient NodeServices node;

    Pages(NodeServices node) {
        this.node = node;
    }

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

    /** Returns the content of a file, or empty if there is no file of this name. */
    private Optional<byte[]> read(String name) throws IOException {
        Matcher script = SCRIPT.matcher(name);
        Optional<URL> file = script.matches()
                ? node.extensions().consoleScript(script.group(1))
                : Optional.of(name)
                        .filter(plain -> plain.matches("[a-z]+\\.(html|css|js|svg)"))
                        .map(plain -> Pages.class.getResource("page/" + plain));
        if (file.isEmpty()) {
            return Optional.empty();
        }
        try (InputStream in = file.get().openStream()) {
            return Optional.of(in.readAllBytes());
        }
    }
}
