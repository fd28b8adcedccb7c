package org.consort.shell;

import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.felix.gogo.runtime.CommandNotFoundException;
import org.apache.felix.gogo.runtime.SyntaxError;
import org.apache.felix.service.command.CommandProcessor;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Converter;
import org.consort.PlainText;
import org.consort.commands.CommandException;
import org.consort.commands.Endpoint;
import org.consort.commands.LocalEndpoint;
import org.consort.commands.NodeServices;

/**
 * The session of a client of the socket: a single command, or a shell until {@code exit} or until the client closes the
 * connection.
 */
final class ShellSession implements Runnable {

    /** A user who never answers. It is used for a single command, which must not ask questions. */
    private static final User NOBODY = question -> Optional.empty();

    private final SocketChannel channel;
    private final CommandProcessor processor;
    private final NodeServices node;

    ShellSession(SocketChannel channel, CommandProcessor processor, NodeServices node) {
        this.channel = channel;
        this.processor = processor;
        this.node = node;
    }

    @Override
    public void run() {
        try (SocketChannel open = channel) {
            DataInputStream in = new DataInputStream(Channels.newInputStream(open));
            DataOutputStream out = new DataOutputStream(new ChannelOutput(open));
            serve(in, out);
        } catch (IOException e) {
            // The client has disconnected, so nobody is left to notify.
            return;
        }
    }

    private void serve(DataInputStream in, DataOutputStream out) throws IOException {
        String mode = in.readUTF();
        String command = in.readUTF();
        String directory = in.readUTF();
        PrintStream console =
                new PrintStream(new OutputFraming(out, OutputFraming.OUTPUT), true, StandardCharsets.UTF_8);
        PrintStream errors = new PrintStream(new OutputFraming(out, OutputFraming.ERROR), true, StandardCharsets.UTF_8);
        int code;
        try (CommandSession session = processor.createSession(InputStream.nullInputStream(), console, errors)) {
            session.currentDir(Path.of(directory));
            session.put("SCOPE", "consort:gogo:felix:*");
            BufferedReader lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
            if (mode.equals("request")) {
                code = respond(command.split(" ", -1), in, new OutputFraming(out, OutputFraming.OUTPUT), console);
            } else if (mode.equals("run")) {
                code = execute(session, command, errors, NOBODY);
            } else if (mode.equals("lines")) {
                sendCompletions(session, out);
                code = shell(session, errors, question -> {
                    console.flush();
                    new OutputFraming(out, OutputFraming.PROMPT)
                            .write(question.isEmpty() ? new byte[1] : question.getBytes(StandardCharsets.UTF_8));
                    return Optional.ofNullable(lines.readLine());
                });
            } else {
                code = shell(session, errors, question -> {
                    if (!question.isEmpty()) {
                        // Leave the question unanswered, so that the next line of a script is not taken as the answer.
                        return Optional.empty();
                    }
                    console.print("consort> ");
                    console.flush();
                    return Optional.ofNullable(lines.readLine());
                });
            }
        }
        console.flush();
        new OutputFraming(out, OutputFraming.END)
                .write(ByteBuffer.allocate(4).putInt(code).array());
    }

    /**
     * Executes an API request. {@code head} holds the method, the target, the timeout, and the length of the body,
     * which is -1 if the body is sent in chunks.
     */
    private int respond(String[] head, DataInputStream in, OutputStream out, PrintStream console) throws IOException {
        Endpoint.Request request = new Endpoint.Request(head[0], head[1], Optional.of(Duration.parse(head[2])));
        int length = Integer.parseInt(head[3]);
        return new LocalEndpoint(node, console::checkError)
                .exchange(request, length < 0 ? new ChunkedInput(in) : in, Math.max(0, length), out);
    }

    /** The user at the client's end of the socket. */
    private interface User {
        /**
         * Returns the next command or, if the question is not empty, the answer to it. Returns empty if there is no
         * further input.
         */
        Optional<String> readLine(String question) throws IOException;
    }

    /** Sends the words for tab completion to the client. */
    private void sendCompletions(CommandSession session, DataOutputStream out) throws IOException {
        List<String> commands =
                new ArrayList<>(GogoCommands.completions(node.extensions().commands()));
        if (session.get(".commands") instanceof Collection<?> names) {
            names.stream()
                    .map(String::valueOf)
                    .filter(name -> !name.startsWith("consort:"))
                    .forEach(commands::add);
        }
        new OutputFraming(out, OutputFraming.WORDS)
                .write(String.join("\n", commands).getBytes(StandardCharsets.UTF_8));
    }

    private int shell(CommandSession session, PrintStream errors, User user) throws IOException {
        session.getConsole()
                .println(
                        "Consort shell. 'help' lists the commands; 'exit' closes the shell and leaves the container running.");
        while (true) {
            String line = user.readLine("").orElse("exit");
            if (line.strip().equals("exit") || line.strip().equals("quit")) {
                return 0;
            }
            execute(session, line, errors, user);
        }
    }

    /**
     * Returns true if the line is one plain Consort command. Only such a line may be confirmed, because a confirmed
     * line runs again, and must not repeat a second command that it contains or calls.
     */
    private boolean isSingleCommand(String line) {
        return isConsortCommand(line, "\\w[^;|&(){}]*");
    }

    /** Returns true if the line begins with one of Consort's verbs, and its other words match the pattern. */
    private boolean isConsortCommand(String line, String words) {
        String verbs = String.join("|", node.extensions().commands().verbs());
        return line.matches("\\s*(consort:)?(" + verbs + ") +" + words);
    }

    private int execute(CommandSession session, String line, PrintStream errors, User user) throws IOException {
        if (line.isBlank()) {
            return 0;
        }
        try {
            if (isConsortCommand(line, ".*")) {
                TypedWords.checkOperators(line);
            }
            Object result = session.execute(line);
            if (result != null) {
                session.getConsole()
                        .println(PlainText.lines(
                                session.format(result, Converter.INSPECT).toString()));
            }
            return 0;
        } catch (CommandException e) {
            int code = e.report(errors);
            return !e.confirmation().isEmpty()
                            && isSingleCommand(line)
                            && user.readLine("continue? yes/no> ").equals(Optional.of("yes"))
                    ? execute(session, line + " " + e.confirmation(), errors, NOBODY)
                    : code;
        } catch (CommandNotFoundException e) {
            errors.println("unknown command '" + PlainText.line(e.getCommand()) + "'; 'help' lists all commands");
            return CommandException.FAILED;
        } catch (SyntaxError e) {
            errors.println(PlainText.line(e.getMessage() + ". " + TypedWords.ADVICE));
            return CommandException.FAILED;
        } catch (Exception e) {
            // Any exception of a command is reported to the user, and does not affect the container.
            errors.println(PlainText.lines(e.getMessage() == null ? e.toString() : e.getMessage()));
            return CommandException.FAILED;
        }
    }
}
