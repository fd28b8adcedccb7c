package org.consort.http;

import java.nio.ByteBuffer;
import org.consort.commands.ApiResponse;
import org.consort.commands.Json;
import org.consort.commands.Problem;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/** Sends the errors of Jetty itself, such as a path that it refuses, as problem details. */
final class JettyProblems extends ErrorHandler {

    @Override
    public boolean errorPageForMethod(String method) {
        return true;
    }

    @Override
    protected void generateResponse(
            Request request, Response response, int status, String message, @Nullable Throwable cause, Callback sent) {
        ApiResponse answer = (status == Problem.UNAVAILABLE
                        ? new Problem(status, "stopping", message).later()
                        : new Problem(status, "http", message))
                // Jetty closes the connection after most of these errors, and a client must not use it again.
                .header("Connection", "close")
                .response();
        answer.headers().forEach(response.getHeaders()::put);
        response.getHeaders().put("Content-Type", answer.type());
        response.write(true, ByteBuffer.wrap(Json.write(answer.content())), sent);
    }
}
