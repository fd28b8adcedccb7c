package org.consort.containers;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * A {@code curl} command from the documentation, parsed so that it can be sent without running {@code curl}.
 *
 * @param method the HTTP method
 * @param address the complete URL
 * @param body the request body; empty if there is none
 * @param user the credentials as {@code NAME:PASSWORD}; empty for an anonymous request
 */
record Curl(String method, String address, String body, String user) {

    Curl(String method, String address, String body) {
        this(method, address, body, "");
    }

    /** Returns all {@code curl} commands in the code blocks of a document. */
    static List<Curl> in(Path document) throws java.io.IOException {
        List<Curl> all = new ArrayList<>();
        String[] blocks = Files.readString(document)
                .replaceAll("(?s)```(python|js)\n.*?```", "")
                .split("(?m)^```$", -1);
        for (int i = 1; i < blocks.length; i += 2) {
            for (List<String> command : commands(blocks[i])) {
                if (command.get(0).equals("curl")) {
                    all.add(of(command));
                }
            }
        }
        return all;
    }

    /**
     * Splits the text into commands, and each command into words. A line break inside single quotes does not end a
     * command.
     */
    private static List<List<String>> commands(String text) {
        List<List<String>> commands = new ArrayList<>();
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        boolean quoted = false;
        for (char c : (text + "\n").toCharArray()) {
            if (c == '\'') {
                quoted = !quoted;
            } else if (quoted || c != ' ' && c != '\n') {
                word.append(c);
            } else {
                if (!word.isEmpty()) {
                    words.add(word.toString());
                    word.setLength(0);
                }
                if (c == '\n' && !words.isEmpty()) {
                    commands.add(words);
                    words = new ArrayList<>();
                }
            }
        }
        return commands;
    }

    private static Curl of(List<String> words) {
        String method = "";
        String address = "";
        String body = "";
        String user = "";
        for (int i = 1; i < words.size(); i++) {
            switch (words.get(i)) {
                case "-X" -> method = words.get(++i);
                case "-d", "--data-binary" -> body = words.get(++i);
                case "-u" -> user = words.get(++i);
                case "-N" -> {
                    // This option turns off output buffering. It can be ignored, because nothing is buffered here.
                }
                default -> address = words.get(i);
            }
        }
        if (!address.startsWith("http://")) {
            throw new AssertionError("no address that this understands in " + words);
        }
        return new Curl(method.isEmpty() ? body.isEmpty() ? "GET" : "POST" : method, address, body, user);
    }

    /** Returns a copy in which a word is replaced in the address, the body and the credentials. */
    Curl with(String word, String replacement) {
        return new Curl(
                method,
                address.replace(word, replacement),
                body.replace(word, replacement),
                user.replace(word, replacement));
    }

    HttpRequest request() {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(address))
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (!user.isEmpty()) {
            byte[] bytes = user.getBytes(StandardCharsets.UTF_8);
            request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(bytes));
        }
        return request.build();
    }
}
