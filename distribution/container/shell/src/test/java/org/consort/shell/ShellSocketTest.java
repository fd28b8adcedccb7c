package org.consort.shell;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.felix.service.command.CommandProcessor;
import org.apache.felix.service.command.CommandSession;
import org.consort.commands.NodeServices;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShellSocketTest {

    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(20);

    @TempDir
    private Path home;

    private final Set<String> commands = ConcurrentHashMap.newKeySet();
    private final CountDownLatch looks = new CountDownLatch(3);

    private <T> T fake(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, given) -> {
            if (method.getName().equals("createSession")) {
                return fake(CommandSession.class);
            } else if (method.getName().equals("get")) {
                looks.countDown();
                return commands;
            }
            return null;
        }));
    }

    @Test
    void the_socket_is_seen_when_commands_are_known_and_not_before() throws Exception {
        Path file = home.resolve("run/shell.sock");
        ShellSocket socket = new ShellSocket(home, fake(CommandProcessor.class), new NodeServices());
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
