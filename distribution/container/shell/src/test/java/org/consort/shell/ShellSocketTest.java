package org.consort.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.felix.service.command.CommandProcessor;
import org.apache.felix.service.command.CommandSession;
import org.consort.commands.CommandCatalogue;
import org.consort.commands.CommandRunner;
import org.consort.commands.NodeServices;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShellSocketTest {

    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(20);

    @TempDir
    private Path home;

    private final Set<String> commands = ConcurrentHashMap.newKeySet();
    private final CountDownLatch looks = new CountDownLatch(3);

    private final List<String> executed = new ArrayList<>();

    private <T> T fake(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, given) -> {
            if (method.getName().equals("createSession")) {
                return fake(CommandSession.class);
            } else if (method.getName().equals("get")) {
                looks.countDown();
                return commands;
            } else if (method.getName().equals("getConsole")) {
                return new PrintStream(OutputStream.nullOutputStream());
            } else if (method.getName().equals("execute")) {
                executed.add(given[0].toString());
                // This command throws, because the user has not confirmed dropping the table.
                new CommandRunner(CommandCatalogue.CORE, List.of("db", "drop", "t"), "")
                        .run((request, lines) -> 0, home, System.out);
            }
            return null;
        }));
    }

    @Test
    void confirming_a_prompt_reruns_the_line_with_the_force_option_only_if_it_is_a_single_command() throws Exception {
        try (ServerSocketChannel server = ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
                SocketChannel client = SocketChannel.open(server.getLocalAddress())) {
            DataOutputStream out = new DataOutputStream(new ChannelOutput(client));
            for (String field : List.of("lines", "", "")) {
                out.writeUTF(field);
            }
            out.writeBytes("db drop t\nyes\nsubmit x; db drop t\nyes\nsource script\nyes\n");
            client.shutdownOutput();
            new ShellSession(server.accept(), fake(CommandProcessor.class), new NodeServices()).run();
        }
        assertEquals(
                List.of("db drop t --force"),
                executed.stream().filter(line -> line.endsWith("--force")).toList());
    }

    @Test
    void socket_file_appears_only_after_the_commands_are_registered() throws Exception {
        Path file = home.resolve("run/shell.sock");
        ShellSocket socket = new ShellSocket(home, fake(CommandProcessor.class), new NodeServices(), () -> {});
        assertTrue(looks.await(LIMIT_NANOS, TimeUnit.NANOSECONDS));
        assertFalse(Files.exists(file));
        commands.add("consort:status");
        long end = System.nanoTime() + LIMIT_NANOS;
        while (!Files.exists(file) && System.nanoTime() < end) {
            Thread.onSpinWait();
        }
        assertTrue(Files.exists(file));
        socket.close();
        assertFalse(Files.exists(file));
    }
}
