package org.consort.launcher.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.consort.commands.Endpoint;
import org.consort.commands.Json;
import org.consort.commands.Problem;
import org.consort.commands.Routes;

/**
 * Lets a command monitor the hand-over of the containers that it stops. The command and the containers communicate
 * through files, because a signal carries no arguments and has no reply.
 */
public final class HandOver {

    /**
     * The file in a container's home that describes what the hand-over is waiting for. It exists from the beginning of
     * a stop, and the container rewrites it every second during the hand-over.
     */
    public static final String PROGRESS_FILE = "run/handover";

    /** If this file exists in its home, a container does not hand over. */
    public static final String SKIP_FILE = "run/handover.skip";

    private HandOver() {}

    /**
     * Throws if the container in this home has work that it can't hand over, and that a stop would therefore lose. A
     * container that is not running, or still starting, has no such work.
     */
    public static void refuseIfWorkIsLost(Path home) throws IOException {
        AdminSocket socket = new AdminSocket(home);
        if (socket.isListening() && lossesAt(socket) instanceof List<?> losses && !losses.isEmpty()) {
            throw new IOException("stopping the container in " + home + " would lose "
                    + losses.stream().map(String::valueOf).collect(Collectors.joining("; "))
                    + ". --force stops it anyway");
        }
    }

    private static Object lossesAt(AdminSocket socket) throws IOException {
        try {
            StringBuilder text = new StringBuilder();
            int status = socket.send(new Endpoint.Request("GET", Routes.STOP_LOSSES, Optional.empty()), text::append);
            if (status == Problem.NOT_FOUND) {
                return List.of();
            } else if (status != Endpoint.OK) {
                throw new IOException("the container answers " + text);
            }
            return Json.parse(text.toString()).getOrDefault("losses", List.of());
        } catch (IOException e) {
            throw new IOException(
                    "cannot check whether a stop would lose work: " + e.getMessage() + ". Try again, or use --force",
                    e);
        }
    }

    /** Returns true if the container that runs in this home has begun to stop. */
    public static boolean isStopping(Path home) {
        return Files.exists(home.resolve(PROGRESS_FILE));
    }

    /** Makes the container in this home skip its hand-over, or the remainder of a hand-over in progress. */
    public static void skip(Path home) {
        try {
            Files.write(home.resolve(SKIP_FILE), new byte[0]);
        } catch (IOException e) {
            System.err.println("consort: cannot skip the hand-over: " + e);
        }
    }

    /**
     * Prints the hand-over progress until the containers have ended. Returns false if they report no progress for the
     * duration {@code silence}. There is no overall timeout, because a hand-over has its own time limit.
     */
    public static boolean awaitEnd(List<Path> homes, BooleanSupplier haveEnded, Duration silence) {
        Map<Path, String> shown = new HashMap<>();
        while (!haveEnded.getAsBoolean()) {
            long reported = lastReport(homes);
            if (!ContainerProcess.await(silence, () -> haveEnded.getAsBoolean() || lastReport(homes) != reported)) {
                return false;
            }
            for (Path home : homes) {
                String text = progress(home);
                if (text.endsWith("\n") && !text.equals(shown.put(home, text))) {
                    System.out.print(text);
                }
            }
        }
        return true;
    }

    private static long lastReport(List<Path> homes) {
        return homes.stream()
                .mapToLong(home -> home.resolve(PROGRESS_FILE).toFile().lastModified())
                .sum();
    }

    private static String progress(Path home) {
        try {
            return Files.readString(home.resolve(PROGRESS_FILE));
        } catch (IOException isNotHandingOver) {
            return "";
        }
    }
}
