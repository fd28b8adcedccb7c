package org.consort.benchmarks;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * One run, as specified on the command line.
 *
 * @param size the size of a message in bytes, including the driver's header
 * @param members the number of processes in the group
 */
record RunPlan(Product product, Work work, int size, int members, Options options) {

    private static final Set<String> OPTIONS = Set.of(
            "warm",
            "meas",
            "window",
            "jvm",
            "sender",
            "rate",
            "victim",
            "limit",
            "fd",
            "disk",
            "memory",
            "switches",
            "before",
            "rest",
            "threads",
            "time",
            "faults",
            "drop",
            "settle",
            "idle",
            "link",
            "delay",
            "loss");
    static final int WARM_MILLIS = 5000;

    private static final int FAIL_WINDOW = 1 << 16;
    private static final int ASYNC_WINDOW = 16;
    private static final int MAX_MEMBERS = 16;
    private static final int LARGEST = 1 << 20;

    /**
     * Parses the arguments {@code PEER WORK SIZE [N] [k=v...]}.
     *
     * @throws IllegalArgumentException if the arguments are invalid
     */
    static RunPlan of(List<String> words) {
        if (words.size() < 3) {
            throw new IllegalArgumentException("PEER WORK SIZE [N] [k=v...] is needed");
        }
        Product product = Product.named(words.get(0));
        Work work = Work.named(words.get(1));
        if (!work.isOnMap() && !product.hasMessages()) {
            throw new IllegalArgumentException(
                    product.word() + " has no messages, so '" + work.word() + "' is not for it");
        }
        int size = number(words.get(2), MessageHeader.HEADER, LARGEST);
        boolean counted = words.size() > 3 && words.get(3).indexOf('=') < 0;
        int members = counted ? number(words.get(3), work.kills() || work.isSilence() ? 3 : 1, MAX_MEMBERS) : 3;
        Options options = Options.of(words.subList(counted ? 4 : 3, words.size()));
        for (String key : options.words().keySet()) {
            if (!OPTIONS.contains(key) && !product.knows(key)) {
                throw new IllegalArgumentException("unknown option " + key + " of " + product.word());
            }
        }
        String jar = options.words().get("jar");
        if (jar != null && !Files.isRegularFile(Path.of(jar))) {
            throw new IllegalArgumentException("jar=" + jar + ": the file does not exist");
        }
        return new RunPlan(product, work, size, members, options);
    }

    RunPlan {
        boolean isSteady = !work.kills() && work != Work.SWITCH && !work.isSilence();
        if (isAutomatic(options) && (!isSteady || options.words().containsKey("rate"))) {
            throw new IllegalArgumentException("warm=auto works only without faults, protocol changes and 'rate':"
                    + " give the warm-up in milliseconds");
        }
    }

    private static boolean isAutomatic(Options options) {
        return options.text("warm", "").equals("auto");
    }

    /** Returns true if the warm-up lasts until the JIT compiler is quiet, and not for {@link #warmNanos}. */
    boolean isWarmUpAutomatic() {
        return isAutomatic(options);
    }

    List<String> toArguments() {
        List<String> words =
                new ArrayList<>(List.of(product.word(), work.word(), String.valueOf(size), String.valueOf(members)));
        words.addAll(options.toArguments());
        return words;
    }

    /** Returns true if each member runs in its own network namespace. */
    boolean isIsolated() {
        return work == Work.CUT || hasSlowLinks() || linkMbits() > 0;
    }

    /** Returns the bandwidth limit for each member's outgoing traffic in Mbit/s, or 0 if there is no limit. */
    int linkMbits() {
        return Math.toIntExact(options.number("link", 0));
    }

    /**
     * Returns the highest delivery rate that the links allow for any protocol without multicast. Each byte has to be
     * sent n - 1 times in total, and at least once by its origin.
     */
    double limitBytesPerSecond() {
        return linkMbits() * 1e6 / Byte.SIZE * (work.hasOneSender() ? 1 : members / (members - 1.0));
    }

    boolean hasSlowLinks() {
        return options.words().containsKey("delay") || options.words().containsKey("loss");
    }

    /** Returns how long the group stays idle before a fault is injected. */
    long idleNanos() {
        return options.number("idle", 0) * 1_000_000;
    }

    long warmNanos() {
        return options.number("warm", work == Work.FAIL ? 3000 : WARM_MILLIS) * 1_000_000;
    }

    long measuredNanos() {
        return options.number("meas", 10_000) * 1_000_000;
    }

    /** Returns the interval between samples of the memory usage, or 0 if sampling is disabled. */
    long memoryNanos() {
        return options.number("memory", 0) * 1_000_000_000;
    }

    int window() {
        boolean isOne = work == Work.LAT || work.locks();
        return isOne ? 1 : Math.toIntExact(options.number("window", defaultWindow()));
    }

    private int defaultWindow() {
        if (work == Work.FAIL) {
            // Use a very large window. Messages that are lost with the leader stay in the window forever, and must not
            // block the sender.
            return FAIL_WINDOW;
        }
        if (work == Work.PUT_ASYNC) {
            return ASYNC_WINDOW;
        }
        return work.isOnMap() ? 1 : product.window(size);
    }

    /**
     * Returns the number of messages that each sender sends per second, or 0 if only the send window limits the rate.
     */
    double ratePerMember() {
        return (double) options.number("rate", work == Work.FAIL ? 2000 : 0) / (work.hasOneSender() ? 1 : members);
    }

    /**
     * Returns how long members send at full speed to warm up their JVMs before they switch to the fixed rate. In the
     * workload {@code fail}, they use the fixed rate from the start, so that no product is killed while it has a
     * backlog.
     */
    long unthrottledNanos() {
        if (ratePerMember() == 0) {
            return Long.MAX_VALUE / 2;
        }
        return work == Work.FAIL ? 0 : warmNanos() * 2 / 3;
    }

    /**
     * Returns the JVM flags of the members. The heap is pre-touched, because in a virtual machine the first access to a
     * page is many times slower than later accesses.
     */
    List<String> jvmFlags() {
        List<String> flags = new ArrayList<>(
                Arrays.asList(options.text("jvm", "-Xms1g,-Xmx1g,-XX:+UseG1GC").split(",")));
        flags.add("-XX:+AlwaysPreTouch");
        // CompilerLoad would miss the processor time of a compiler thread that ends.
        flags.add("-XX:-UseDynamicNumberOfCompilerThreads");
        flags.addAll(product.jvmFlags());
        return flags;
    }

    /**
     * Returns the members' class path: the driver's class path, plus the jar with the user's protocol if one is given.
     */
    String classPath() {
        String jar = options.words().get("jar");
        return System.getProperty("java.class.path") + (jar == null ? "" : File.pathSeparator + jar);
    }

    static int number(String word, int least, int most) {
        int value;
        try {
            value = Integer.parseInt(word);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("'" + word + "' is no number", e);
        }
        if (value < least || value > most) {
            throw new IllegalArgumentException(word + " is not between " + least + " and " + most);
        }
        return value;
    }
}
