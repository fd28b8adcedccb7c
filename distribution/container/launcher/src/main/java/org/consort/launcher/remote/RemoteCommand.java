package org.consort.launcher.remote;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.launcher.client.ApiClient;
import org.consort.launcher.client.CommandLine;
import org.consort.launcher.client.EtcFolder;
import org.consort.launcher.client.JsonText;
import org.consort.launcher.client.Terminal;
import org.consort.launcher.client.WatchOption;
import org.consort.spi.NameSuggestions;

/** Runs one command of the {@link CommandCatalogue}: finds the node, sends the request, and prints the response. */
public final class RemoteCommand {

    private static final int OK = 0;
    private static final int REFUSED = 1;
    private static final int WRONG = 2;

    private static final String FORCE = "--force";
    private static final List<String> FOR_ALL =
            List.of("--at HOST:PORT", "--token FILE", "--home DIR", "--group GROUP", "--json", WatchOption.OPTION);
    private static final String OPTIONS = """
            --at HOST:PORT is the address of the node's HTTP API. --token FILE contains a token, if the node requires one. The default is the node in
            --home DIR, CONSORT_HOME or the distribution. GROUP is optional if the node is in only one group. --json prints the raw response.
            --watch repeats the command every second until you press a key. Use '-' as a text to read it from standard input.
            Exit code 0: success, 1: refused or failed, 2: invalid arguments or no answer.

            For example: consort group members --at 10.0.0.1:7880 --token ./token --watch
            """;

    private final Command command;
    private final CommandLine line;
    private final ApiClient api;

    private RemoteCommand(Command command, CommandLine line) throws IOException {
        this.command = command;
        this.line = line;
        this.api = api(line);
    }

    /** Exits with 0 if the request succeeded, 1 if the node refused it or failed, and 2 for an invalid command line or if no node answers. */
    public static void main(String[] given) {
        System.exit(run(List.of(given)));
    }

    private static int run(List<String> given) {
        try {
            String verb = given.get(0);
            List<Command> alike = CommandCatalogue.of(verb);
            if (alike.isEmpty()) {
                throw new IllegalArgumentException("unknown command '" + verb + "'; closest match: " + nearestVerb(verb)
                        + ". 'consort help' lists all commands");
            }
            if (given.contains("--help") || given.contains("-h")) {
                alike.forEach(command -> System.out.println("consort " + command.usage()));
                System.out.print(System.lineSeparator() + OPTIONS);
                return OK;
            }
            Command command = choose(alike, given);
            List<String> rest = given.subList(command.verbs().size(), given.size());
            List<String> options = new ArrayList<>(command.options());
            options.addAll(FOR_ALL);
            try {
                return new RemoteCommand(command, new CommandLine(rest, options)).answer();
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        e.getMessage() + System.lineSeparator() + "usage: consort " + command.usage(), e);
            }
        } catch (IllegalStateException e) {
            System.err.println("consort: " + e.getMessage());
            return REFUSED;
        } catch (IllegalArgumentException | IOException e) {
            System.err.println("consort: " + e.getMessage());
            return WRONG;
        }
    }

    private static String nearestVerb(String verb) {
        // The script passes the commands of its table.
        List<String> all = new ArrayList<>(
                System.getenv().getOrDefault("CONSORT_COMMANDS", "").lines().toList());
        all.addAll(CommandCatalogue.verbs());
        return NameSuggestions.to(verb, all).get(0);
    }

    private static Command choose(List<Command> alike, List<String> given) {
        String second = given.size() > 1 ? given.get(1) : "";
        for (Command command : alike) {
            if (command.verbs().size() == 1 || command.verbs().get(1).equals(second)) {
                return command;
            }
        }
        List<String> known =
                alike.stream().map(command -> command.verbs().get(1)).toList();
        throw new IllegalArgumentException("'" + given.get(0) + "' requires one of " + String.join(", ", known)
                + (second.isEmpty() || second.startsWith("-")
                        ? ""
                        : "; closest match for '" + second + "': "
                                + NameSuggestions.to(second, known).get(0)));
    }

    private static ApiClient api(CommandLine line) throws IOException {
        Optional<String> at = line.value("--at");
        Optional<Path> token = line.value("--token").map(Path::of);
        if (at.isPresent()) {
            return new ApiClient(at.get(), token.isPresent() ? ApiClient.token(token.get()) : Optional.empty());
        }
        Path home = Path.of(line.value("--home").orElse(System.getProperty("consort.default.home", "")))
                .toAbsolutePath();
        return new EtcFolder(home)
                .api()
                .orElseThrow(
                        () -> new IOException(
                                "no HTTP API is configured in " + home
                                        + " (etc/org.consort.http.cfg): specify a node with --at HOST:PORT or --home DIR, or use 'consort shell'"));
    }

    private int answer() throws IOException {
        if (!line.has(WatchOption.OPTION)) {
            return ask();
        }
        if (!command.method().equals("GET")) {
            throw new IllegalArgumentException(WatchOption.OPTION + " works only with read-only commands");
        }
        return WatchOption.until(Terminal.find(), this::ask);
    }

    private int ask() throws IOException {
        if (command.options().contains(FORCE) && !line.has(FORCE)) {
            throw new IllegalArgumentException(
                    "its contents would be lost on all members: add " + FORCE + " to confirm");
        }
        Map<String, Object> bound = new LinkedHashMap<>(command.bind(line.others()));
        for (String option : command.options()) {
            String name = option.replaceFirst(" .*", "");
            // The value of a flag is its own name: read=local.
            line.value(name).ifPresent(value -> bound.put(name, value.isEmpty() ? name.substring(2) : value));
        }
        line.value("--group").ifPresent(name -> bound.put("GROUP", name));
        if (command.request().contains("{GROUP}") && !bound.containsKey("GROUP")) {
            bound.put("GROUP", onlyGroup());
        }
        if (DeploymentCommand.handles(command)) {
            return deploy(new DeploymentCommand(line, bound));
        }
        ApiClient.Answer answer = send(command.method(), command.path(bound), new RequestBody(bound).of(command));
        if (!answer.isGood()) {
            System.err.println("consort: " + why(answer));
            return REFUSED;
        }
        if (line.has("--json")) {
            System.out.println(answer.text());
        } else {
            ResponseTable.printAll(command.shown(), answer.text(), System.out);
        }
        return isDone(answer) ? OK : REFUSED;
    }

    private int deploy(DeploymentCommand deployment) throws IOException {
        String path = deployment.path(command);
        Optional<byte[]> body = deployment.body();
        ApiClient.Answer answer;
        try {
            answer = api.follow(command.method(), path, body, deployment::receive);
        } catch (IOException e) {
            throw new IOException(
                    "no answer from " + api.root() + " (" + e.getMessage()
                            + "): if the deployment has begun, 'consort feature history' shows its result",
                    e);
        }
        if (!answer.isGood()) {
            throw new IllegalStateException(why(answer));
        }
        deployment.finish();
        return OK;
    }

    /** Whether the request succeeded. A successful response may still report a decision against the change. */
    private static boolean isDone(ApiClient.Answer answer) {
        return !(JsonText.read(answer.text()) instanceof Map<?, ?> facts)
                || !Boolean.FALSE.equals(facts.get("swapped"))
                        && !(facts.get("decision") instanceof String decision && !decision.equals("COMMITTED"));
    }

    private ApiClient.Answer send(String method, String path, Optional<byte[]> body) throws IOException {
        try {
            return api.send(method, path, body);
        } catch (IOException e) {
            throw new IOException(
                    "no answer from " + api.root() + " (" + e.getMessage()
                            + "): check that the node is running at that address, or run 'consort doctor'",
                    e);
        }
    }

    private String onlyGroup() throws IOException {
        ApiClient.Answer answer = send("GET", "/v1/groups", Optional.empty());
        if (!answer.isGood()) {
            throw new IllegalStateException(why(answer));
        }
        List<String> names = new ArrayList<>();
        if (JsonText.read(answer.text()) instanceof Map<?, ?> all && all.get("groups") instanceof List<?> groups) {
            groups.forEach(each -> names.add(each instanceof Map<?, ?> group ? String.valueOf(group.get("name")) : ""));
        }
        if (names.size() != 1) {
            throw new IllegalArgumentException(
                    names.isEmpty()
                            ? "the node is not in any group: run 'consort status' there to see why"
                            : "specify a group with --group: " + String.join(", ", names));
        }
        return names.get(0);
    }

    /** The reason, from the detail of a problem response. */
    private static String why(ApiClient.Answer answer) {
        // The JDK drops the text of status 401 if the request had a body.
        String told = answer.text().isEmpty() && answer.status() == 401 ? "the node requires a token" : answer.text();
        if (told.startsWith("{")
                && JsonText.read(told) instanceof Map<?, ?> problem
                && problem.get("detail") instanceof String detail) {
            told = detail;
        }
        return told + (answer.status() == 401 ? " (pass one with --token FILE)" : "");
    }
}
