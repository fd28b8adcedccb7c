package org.consort.commands;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import org.consort.PlainText;

/**
 * Sends the requests of one execution of a command.
 *
 * @param directory the directory against which file names are resolved
 * @param values the values of the operands and options
 * @param progress prints a progress line for the user
 */
public record Conversation(Endpoint node, Path directory, Map<String, Object> values, Consumer<String> progress) {

    /**
     * Sends a request and returns the successful response, without its progress lines.
     *
     * @throws CommandException if the node refuses the request
     */
    public String send(Endpoint.Request request) throws IOException {
        return send(request, "check that the node is running, or run 'consort doctor'");
    }

    /**
     * Like {@link #send(Endpoint.Request)}, but with custom advice for the error message if the node does not answer.
     */
    public String send(Endpoint.Request request, String advice) throws IOException {
        StringBuilder text = new StringBuilder();
        try {
            int status = node.send(request, next -> {
                if (next.startsWith("{\"progress\":") && next.endsWith("}")) {
                    progress.accept(String.valueOf(Json.parse(next).get("progress")));
                } else {
                    text.append(next);
                }
            });
            if (status != Endpoint.OK) {
                throw refusal(status, text.toString());
            } else if (!text.toString().endsWith("}")) {
                throw new IOException("the response is incomplete, or is not JSON");
            }
            return text.toString();
        } catch (IOException e) {
            throw new IOException(
                    "no answer from " + node + " (" + e.getMessage() + "): " + advice
                            + (request.method().equals("GET") || e instanceof ConnectException
                                    ? ""
                                    : ". The request may have been executed"),
                    e);
        }
    }

    /** Returns the exception for a command whose request received the given error response. */
    public static CommandException refusal(int status, String text) {
        Map<String, Object> problem = text.startsWith("{") ? Json.parse(text) : Map.of();
        String detail = String.valueOf(problem.getOrDefault("detail", text));
        if (problem.get("confirm") instanceof String option) {
            return CommandException.unconfirmed(option, detail);
        } else if (status == Problem.UNAUTHORIZED) {
            // The JDK discards the body of a 401 response if the request had a body.
            detail = (detail.isEmpty() ? "the node requires a token" : detail) + " (pass one with --token FILE)";
        } else if (problem.containsKey("reason")) {
            detail += " (" + problem.get("reason") + ")";
        }
        return new CommandException(CommandException.FAILED, PlainText.line(detail));
    }
}
