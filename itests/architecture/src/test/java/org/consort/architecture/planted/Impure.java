package org.consort.architecture.planted;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Planted violations of the purity rules: one nested class for each thing that a deterministic state machine must not
 * do.
 */
public final class Impure {

    private Impure() {}

    /** Reads the clock. */
    public static final class ReadsNanos {
        long now() {
            return System.nanoTime();
        }
    }

    /** Reads the wall clock. */
    public static final class ReadsInstant {
        Instant now() {
            return Instant.now();
        }
    }

    /** Uses a random number. */
    public static final class DrawsRandom {
        int draw() {
            return ThreadLocalRandom.current().nextInt();
        }
    }

    /** Uses a random UUID. */
    public static final class DrawsUuid {
        UUID draw() {
            return UUID.randomUUID();
        }
    }

    /** Starts a thread. */
    public static final class StartsThread {
        Thread make() {
            return new Thread(() -> {});
        }
    }

    /** Stores a thread in a field. */
    public static final class KeepsThread {
        private final Thread mine = Thread.currentThread();

        boolean isMine() {
            return mine == Thread.currentThread();
        }
    }

    /** Reads the name of the current thread, so its result depends on the calling thread. */
    public static final class AsksThread {
        String name() {
            return Thread.currentThread().getName();
        }
    }

    /** Starts a thread pool. */
    public static final class UsesPool {
        ExecutorService make() {
            return Executors.newCachedThreadPool();
        }
    }

    /** Uses the common pool. */
    public static final class UsesCommonPool {
        CompletableFuture<Integer> later() {
            return CompletableFuture.supplyAsync(() -> 1);
        }
    }

    /** Uses a {@code ReentrantLock}. */
    public static final class Locks {
        private final ReentrantLock lock = new ReentrantLock();

        boolean held() {
            return lock.isLocked();
        }
    }

    /** Uses synchronized. */
    public static final class Synchronizes {
        synchronized int one() {
            return 1;
        }
    }

    /** Opens a socket. */
    public static final class OpensSocket {
        Socket open() {
            return new Socket();
        }
    }

    /** Uses a logger. */
    public static final class Logs {
        String name() {
            return org.slf4j.LoggerFactory.getLogger("x").getName();
        }
    }

    /** Prints to standard output. */
    public static final class Prints {
        void print() {
            System.out.println();
        }
    }

    /** Reads a file. */
    public static final class ReadsFile {
        byte[] read(Path path) throws IOException {
            return Files.readAllBytes(path);
        }
    }
}
