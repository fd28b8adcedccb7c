package org.consort.commands;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The requests of one run of a command.
 *
 * @param directory to which the names of files are relative
 * @param values of the operands and options
 * @param progress prints a line for the user
 */
public record Conversation(Endpoint node, Path directory, Map<String, Object> values, Consumer<String> progress) {

    /**
     * Returns a successful response, without its lines of progress.
     *
     * @throws CommandException if the node refuses the request
     */
    public String send(Endpoint.Request request) throws IOException {
        return send(request, "check that the node is running, or run 'consort doctor'");
    }

    /** Like {@link #send(Endpoint.Request)}, with other advice for the case that the node does not answer. */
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

    /** The failure of a command whose request has got this response. */
    public static CommandException refusal(int status, String text) {
        Map<String, Object> problem = text.startsWith("{") ? Json.parse(text) : Map.of();
        String detail = String.valueOf(problem.getOrDefault("detail", text));
        if (problem.get("confirm") instanceof String option) {
            return CommandException.unconfirmed(option, detail);
        } else if (status == Problem.UNAUTHORIZED) {
            // The JDK drops the text of this status if the request had a body.
            detail = (detail.isEmpty() ? "the node requires a token" : detail) + " (pass one with --token FILE)";
        } else if (problem.containsKey("reason")) {
            detail += " (" + problem.get("reason") + ")";
        }
        return new CommandException(CommandException.FAILED, detail);
    }
}
