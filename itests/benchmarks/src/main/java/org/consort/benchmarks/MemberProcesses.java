package org.consort.benchmarks;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The members of one group, each in a separate process.
 *
 * <p>Commands and answers: READY when the group is complete; LEADER? → true or false; GO start sends → RESULT after the
 * measured window; STOP; TALLY → counters; KILLED at; PROGRESS → whether a message sent since was delivered; GAP →
 * pauses; SWITCH times rest → SWITCHED with spans; GAPS spans → the longest gap in each; PAUSES → the pauses that the
 * product itself reports.
 */
final class MemberProcesses implements AutoCloseable {

    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(8);

    private final RunFolders folders;
    private final Namespaces network = new Namespaces();
    private final List<ChildJvm> members = new ArrayList<>();
    private final List<Path> safepoints = new ArrayList<>();

    private MemberProcesses(RunFolders folders) {
        this.folders = folders;
    }

    /** Returns when the group is complete. */
    static MemberProcesses start(RunPlan plan, RunFolders folders) throws IOException, InterruptedException {
        MemberProcesses processes = new MemberProcesses(folders);
        try {
            folders.create();
            if (plan.work() == Work.CUT) {
                processes.network.create(plan.members());
            }
            int basePort = RunFolders.freePorts(plan.members());
            for (int i = 0; i < plan.members(); i++) {
                processes.members.add(processes.member(plan, i, basePort));
            }
            for (ChildJvm member : processes.members) {
                member.await("READY", STARTUP_TIMEOUT);
            }
            return processes;
        } catch (IOException | InterruptedException | RuntimeException e) {
            processes.close();
            throw e;
        }
    }

    private ChildJvm member(RunPlan plan, int index, int basePort) throws IOException {
        String folder = folders.data().resolve("m" + index).toString();
        List<String> arguments = new ArrayList<>(List.of(String.valueOf(index), String.valueOf(basePort), folder));
        arguments.addAll(plan.toArguments());
        String name = plan.product().word() + "-" + index;
        Path stops = folders.logs().resolve(name + ".safepoints");
        safepoints.add(stops);
        List<String> flags = plan.jvmFlags();
        flags.add("-Dconsort.data=" + folder);
        flags.add(Safepoints.flag(stops));
        List<String> command = ChildJvm.command(BenchmarkMember.class, flags, arguments);
        return ChildJvm.start(
                plan.work() == Work.CUT ? network.inside(index, command) : command,
                folders.logs().resolve(name + ".err").toFile());
    }

    int size() {
        return members.size();
    }

    void send(int member, String command) {
        members.get(member).send(command);
    }

    void sendToAll(String command) {
        members.forEach(member -> member.send(command));
    }

    /** Sends a command to all members, and returns the responses that begin with it. */
    List<String> ask(String command) throws IOException, InterruptedException {
        sendToAll(command);
        return await(command);
    }

    /** Sends a command with arguments to all members, and returns the responses that begin with the command. */
    List<String> ask(String command, String arguments) throws IOException, InterruptedException {
        sendToAll(command + " " + arguments);
        return await(command);
    }

    /** The next answer of one member that begins with this word. */
    String await(int member, String word, Duration limit) throws IOException, InterruptedException {
        return members.get(member).await(word, limit);
    }

    /** Each member's next response that begins with this word. */
    List<String> await(String word) throws IOException, InterruptedException {
        List<String> answers = new ArrayList<>();
        for (ChildJvm member : members) {
            answers.add(member.await(word, RESPONSE_TIMEOUT));
        }
        return answers;
    }

    /** Kills a member and removes it, so the indexes of later members decrease by one. */
    void kill(int member) {
        safepoints.remove(member);
        members.remove(member).kill();
    }

    /** Suspends a member with SIGSTOP for the given time. */
    void freeze(int member, Duration time) throws IOException, InterruptedException {
        members.get(member).freeze(time);
    }

    /** The network of a run of {@link Work#CUT}. */
    Namespaces network() {
        return network;
    }

    /** How long members' JVMs were stopped between two moments; of live members only. */
    ResultLine stopped(long fromNanos, long untilNanos) throws IOException {
        return Safepoints.between(safepoints, fromNanos, untilNanos);
    }

    /** The processes of all members, and their descendants. */
    List<ProcessHandle> processes() {
        return members.stream()
                .map(ChildJvm::handle)
                .flatMap(each -> Stream.concat(Stream.of(each), each.descendants()))
                .toList();
    }

    /** Kills all and removes their data. */
    @Override
    public void close() {
        members.forEach(ChildJvm::kill);
        network.close();
        folders.remove();
    }
}
