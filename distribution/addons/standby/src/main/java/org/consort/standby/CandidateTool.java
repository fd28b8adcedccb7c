package org.consort.standby;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.consort.commands.CommandLine;
import org.consort.launcher.cli.Main;
import org.consort.launcher.cli.Tool;

/** The command that starts a {@link Candidate}. Only the launcher loads this class; a container never does. */
public final class CandidateTool implements Tool {

    @Override
    public String help() {
        return """
            standby SERVICE [--address ADDRESS/PREFIX] [--device DEVICE] [--check COMMAND] [--fence COMMAND] [--name NAME] [--lease DURATION] [--start-timeout DURATION] [--check-timeout DURATION] [--stop-timeout DURATION] [--group GROUP] [--home DIR] [--at HOST:PORT] [--token FILE] -- PROGRAM...
            Run a daemon on exactly one of the machines that run this command
            The program must stay in the foreground. SIGHUP and SIGUSR1 are passed to it. See docs/guide/standby.md.
              --address        an IPv4 or IPv6 address on --device that moves with the daemon; needs root
              --check          succeeds while the daemon works; runs every second
              --fence          powers off $CONSORT_PREVIOUS, a holder that has not confirmed its stop
              --name           of this candidate (the node's name)
              --lease          how long the others wait for a silent holder, 6s to 15s (6s)
              --start-timeout  for the fence, and for the first successful check (60s)
              --check-timeout  how long checks may fail or hang (5s)
              --stop-timeout   between SIGTERM and SIGKILL (10s)""";
    }

    /**
     * Returns false for the subcommands, such as {@code standby list}, because those are sent to a node as requests.
     */
    @Override
    public boolean accepts(List<String> words) {
        return !words.isEmpty()
                && StandbyHandlers.commands().stream()
                        .noneMatch(each -> each.name().equals("standby " + words.get(0)))
                && (words.contains("--") || !words.get(0).startsWith("-"));
    }

    @Override
    public int run(Path base, List<String> words) throws IOException, InterruptedException {
        // Require exactly one operand before "--", so that a mistyped subcommand or an unquoted check command does not
        // start a program.
        List<String> own = words.subList(0, Math.max(0, words.indexOf("--")));
        if (new CommandLine(usage(), own).operands(1).isEmpty()) {
            throw new IllegalArgumentException("expected 'list', 'move SERVICE', or 'SERVICE -- PROGRAM'");
        }
        CommandLine line = new CommandLine(usage(), words);
        Candidate.run(Main.endpoint(line), line);
        return 0;
    }
}
