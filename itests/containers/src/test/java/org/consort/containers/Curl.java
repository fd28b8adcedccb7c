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
 * A {@code curl} command from a document, parsed without a {@code curl}.
 *
 * @param method of HTTP
 * @param address the whole of it
 * @param body of the request; empty if there is none
 * @param user as {@code NAME:PASSWORD}; empty for an anonymous request
 */
record Curl(String method, String address, String body, String user) {

    Curl(String method, String address, String body) {
        this(method, address, body, "");
    }

    /** All that a document has in its blocks of code. */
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

    /** Words of each line; a line does not end within quotation marks. */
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
                    // Turns off buffering of the output, and nothing here buffers it.
                }
                default -> address = words.get(i);
            }
        }
        if (!address.startsWith("http://")) {
            throw new AssertionError("no address that this understands in " + words);
        }
        return new Curl(method.isEmpty() ? body.isEmpty() ? "GET" : "POST" : method, address, body, user);
    }

    /** The same with other words in its address and body. */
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
