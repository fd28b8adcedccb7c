package org.consort.http;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.consort.commands.ApiResponse;
import org.consort.commands.Problem;
import org.eclipse.jetty.util.StringUtil;

/** Sends a problem as a web page to a browser that has asked for a page, and as JSON to every other client. */
final class ProblemPage {

    /** The API always answers with JSON, because some libraries prefer HTML by default. */
    private static final Pattern FOR_PROGRAMS = Pattern.compile("/(v1|health|metrics)(/.*)?");

    private static final String PAGE = """
            <!doctype html>
            <html lang="en">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta name="color-scheme" content="light dark">
            <title>Consort</title>
            <h1>%s</h1>
            <p>%s</p>
            <p>%s</p>
            """;

    private ProblemPage() {}

    /** Sends the problem on the request's thread. */
    static void send(Problem problem, HttpServletRequest request, HttpServletResponse response) throws IOException {
        ApiResponse answer = problem.response();
        if (!String.valueOf(request.getHeader("Accept")).contains("text/html")
                || FOR_PROGRAMS.matcher(request.getRequestURI()).matches()) {
            BodyWriter.send(answer, response);
            return;
        }
        boolean needsLogin = answer.status() == Problem.UNAUTHORIZED;
        byte[] page = PAGE.formatted(
                        needsLogin ? "Log in to see this page" : "This page is not available",
                        needsLogin ? "Reload the page. Enter any name, and a token as the password." : "",
                        StringUtil.sanitizeXmlString("The node says: " + problem.getMessage()))
                .getBytes(StandardCharsets.UTF_8);
        BodyWriter.writeHeaders(answer, response, page.length);
        response.setContentType("text/html;charset=utf-8");
        response.setHeader("Content-Security-Policy", "default-src 'none'");
        // The console's bundle may start a moment after the server.
        if (answer.status() == Problem.UNAVAILABLE
                || (answer.status() == Problem.NOT_FOUND
                        && request.getRequestURI().equals("/"))) {
            response.setHeader("Refresh", "2");
        }
        response.getOutputStream().write(page);
    }
}
