package org.consort.benchmarks;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consort.processes.HostNetwork;
import org.consort.processes.NodeProcess;
import org.consort.processes.ProcessCluster;
import org.consort.processes.Program;

/**
 * The members of one group, each in a separate process.
 *
 * <p>The driver sends each member commands as lines of text, and reads the responses:
 *
 * <ul>
 *   <li>A member prints {@code READY} when the group is complete.
 *   <li>{@code LEADER} returns whether the member is the leader.
 *   <li>{@code GO start sends} starts the workload at the given time, and {@code STOP} ends the workload.
 *   <li>{@code MEASURE from} measures from the given time on, and returns a {@code RESULT}.
 *   <li>{@code TALLY} returns the counters for the delivery check.
 *   <li>{@code KILLED at gone} announces a kill. {@code PROGRESS} returns whether a message that was sent after the
 *       kill has been delivered, and {@code GAP} returns the pauses around the kill.
 *   <li>{@code LOCK} acquires a lock that is the same for all members, keeps it, and returns the time of the grant.
 *   <li>{@code SWITCH times rest} changes the protocol, and returns the time span of each change as {@code SWITCHED}.
 *       {@code GAPS spans} returns the longest delivery gap in each span.
 *   <li>{@code PAUSES} returns the pauses that the product itself reports.
 * </ul>
 */
public final class MemberProcesses implements AutoCloseable {

    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(8);

    private final RunFolders folders;
    private final ProcessCluster members;
    private final List<Path> safepoints = new ArrayList<>();

    private MemberProcesses(RunFolders folders, ProcessCluster members) {
        this.members = members;
        this.folders = folders;
    }

    /** Starts all member processes, and waits until all of them have joined the group. */
    static MemberProcesses start(RunPlan plan, RunFolders folders) throws IOException, InterruptedException {
        MemberProcesses processes = new MemberProcesses(
                folders, plan.isIsolated() ? ProcessCluster.inNamespaces(plan.members()) : ProcessCluster.onLoopback());
        try {
            folders.create();
            if (plan.hasSlowLinks()) {
                processes
                        .network()
                        .degrade(
                                Duration.ofMillis(plan.options().number("delay", 0)),
                                Double.parseDouble(plan.options().text("loss", "0")));
            }
            for (int host = 1; host <= plan.members() && plan.linkMbits() > 0; host++) {
                processes.network().limitUplink(host, plan.linkMbits());
            }
            int basePort = RunFolders.freePorts(plan.members());
            for (int i = 0; i < plan.members(); i++) {
                processes.members.start(processes.member(plan, i, basePort));
            }
            for (NodeProcess member : processes.members.nodes()) {
                member.await("READY", STARTUP_TIMEOUT);
            }
            return processes;
        } catch (IOException | InterruptedException | RuntimeException e) {
            processes.close();
            throw e;
        }
    }

    private Program member(RunPlan plan, int index, int basePort) throws IOException {
        String folder = folders.data().resolve("m" + index).toString();
        List<String> arguments = new ArrayList<>(List.of(String.valueOf(index), String.valueOf(basePort), folder));
        arguments.addAll(plan.toArguments());
        String name = plan.product().word() + "-" + index;
        Path stops = folders.logs().resolve(name + ".safepoints");
        safepoints.add(stops);
        List<String> flags = plan.jvmFlags();
        flags.add("-Dconsort.data=" + folder);
        flags.add(Safepoints.flag(stops));
        return Program.jdk(
                        "java",
                        withCommonFlags(flags),
                        "-cp",
                        plan.classPath(),
                        BenchmarkMember.class.getName(),
                        arguments)
                .errorsTo(Files.writeString(folders.logs().resolve(name + ".err"), ""));
    }

    /**
     * Returns the command for a JVM with the flags that all measured products need. Truncates the file that receives
     * its standard error.
     */
    static Program jvm(Class<?> main, List<String> ownFlags, List<String> arguments, File errors) throws IOException {
        return Program.java(withCommonFlags(ownFlags), main, arguments)
                .errorsTo(Files.writeString(errors.toPath(), ""));
    }

    /** Returns the given JVM flags, followed by those that all measured products need. */
    public static List<String> withCommonFlags(List<String> ownFlags) {
        List<String> flags = new ArrayList<>(ownFlags);
        flags.addAll(List.of(
                "-Djava.net.preferIPv4Stack=true",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                "-Dio.netty.tryReflectionSetAccessible=true",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED"));
        if (Runtime.version().feature() >= 24) {
            flags.addAll(List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
        }
        return flags;
    }

    int size() {
        return members.size();
    }

    void send(int member, String command) {
        members.get(member).send(command);
    }

    void sendToAll(String command) {
        members.nodes().forEach(member -> member.send(command));
    }

    /** Sends a command to all members, and returns each member's response, which begins with the command's name. */
    List<String> ask(String command) throws IOException, InterruptedException {
        sendToAll(command);
        return await(command);
    }

    /** Sends a command with arguments to all members, and returns the responses that begin with the command. */
    List<String> ask(String command, String arguments) throws IOException, InterruptedException {
        sendToAll(command + " " + arguments);
        return await(command);
    }

    /** Waits for one member's next response that begins with this word, and returns it. */
    String await(int member, String word, Duration limit) throws IOException, InterruptedException {
        return members.get(member).await(word, limit);
    }

    /** Waits for each member's next response that begins with this word, and returns the responses. */
    List<String> await(String word) throws IOException, InterruptedException {
        List<String> answers = new ArrayList<>();
        for (NodeProcess member : members.nodes()) {
            answers.add(member.await(word, RESPONSE_TIMEOUT));
        }
        return answers;
    }

    /** Kills a member and removes it, so the indexes of later members decrease by one. */
    void kill(int member) {
        safepoints.remove(member);
        members.kill(members.get(member));
    }

    /** Suspends a member with SIGSTOP for the given time. */
    void freeze(int member, Duration time) throws IOException, InterruptedException {
        members.get(member).freeze(time);
    }

    /** The network of an {@linkplain RunPlan#isIsolated isolated} run. */
    HostNetwork network() {
        return members.network();
    }

    /** Returns how long the JVMs of the live members were stopped at safepoints between the two times. */
    ResultLine stopped(long fromNanos, long untilNanos) throws IOException {
        return Safepoints.between(safepoints, fromNanos, untilNanos);
    }

    /** The processes of all members, and their descendants. */
    List<ProcessHandle> processes() {
        return members.processes();
    }

    /** Kills all members and deletes their data. */
    @Override
    public void close() {
        members.close();
        folders.remove();
    }
}
