package org.consort.host.admission.discovery;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.SeedSources;
import org.consort.internal.ByteOrderMark;

/**
 * Resolves the configured seeds to the addresses at which a node searches for its group. A seed is an address or a
 * source of addresses: {@code dns:HOST:PORT} expands to all addresses of a host name, and {@code file:PATH} to the
 * lines of a file. Every request for the addresses starts another lookup on a worker thread, for as long as the member
 * runs. Runs on the group's thread.
 */
public final class Discovery {

    private static final int FILE_LIMIT_BYTES = 64 << 10;

    /** The result of a lookup: the addresses that were found, and the reason for each source that failed. */
    public record Found(List<String> addresses, Map<String, String> missing) {}

    /** Resolves a host name to its addresses, each combined with the given port. */
    public interface Resolver {
        List<String> addressesOf(String host, String port) throws IOException;
    }

    private final MemberContext context;
    private List<String> seeds;
    private boolean looksUp;
    private Optional<Found> found = Optional.empty();

    /**
     * True while a lookup is running. The worker thread clears the flag itself, so that lookups continue even if a
     * result was lost because the heap was full.
     */
    private volatile boolean looking;

    Discovery(MemberContext context, List<String> seeds) {
        this.context = context;
        this.seeds = seeds;
        this.looksUp = SeedSources.looksUp(seeds);
    }

    void changeSeeds(List<String> changed) {
        seeds = changed;
        looksUp = SeedSources.looksUp(changed);
        found = Optional.empty();
    }

    /** Returns true if any seed is a DNS name or file that has to be looked up. */
    boolean looksUp() {
        return looksUp;
    }

    /**
     * Returns true if no lookup is needed or a lookup has completed, even without finding an address. Otherwise starts
     * a lookup.
     */
    boolean isReady() {
        if (looksUp && found.isEmpty()) {
            startLookup();
            return false;
        }
        return true;
    }

    /** Returns the addresses that the last lookup found, and starts another lookup. */
    public List<String> addresses() {
        if (!looksUp) {
            return seeds;
        }
        startLookup();
        return found.map(Found::addresses).orElse(List.of());
    }

    /**
     * Returns the sources whose last lookup failed, each with the reason. The group may be at an address that such a
     * source would have returned.
     */
    Map<String, String> missing() {
        return found.map(Found::missing).orElse(Map.of());
    }

    /** Starts a lookup on a worker thread, unless one is already running. */
    private void startLookup() {
        if (looking) {
            return;
        }
        looking = true;
        List<String> sources = seeds;
        List<String> before = found.map(Found::addresses).orElse(List.of());
        context.executors().workers().execute(() -> {
            try {
                Found now = find(sources, before, context.environment()::addressesOf);
                context.execute(() -> found = Optional.of(now));
            } finally {
                looking = false;
            }
        });
    }

    /**
     * Resolves the given seeds, whose syntax must be valid, and blocks until that is done. If a source fails, the
     * result also includes the addresses that were found before.
     */
    public static Found find(List<String> sources, List<String> before, Resolver resolver) {
        List<String> addresses = new ArrayList<>();
        Map<String, String> missing = new LinkedHashMap<>();
        for (String seed : sources) {
            Matcher source = SeedSources.SOURCE.matcher(seed);
            if (!source.matches()) {
                addresses.add(seed);
                continue;
            }
            try {
                List<String> given =
                        source.group(2).equals("dns") ? resolve(source.group(3), resolver) : readFile(source.group(3));
                given.forEach(address -> addresses.add(source.group(1) + address));
            } catch (IOException e) {
                missing.put(seed, reason(e));
            }
        }
        if (!missing.isEmpty()) {
            addresses.addAll(before);
        }
        return new Found(addresses.stream().distinct().toList(), missing);
    }

    private static List<String> resolve(String nameAndPort, Resolver resolver) throws IOException {
        int colon = nameAndPort.lastIndexOf(':');
        return resolver.addressesOf(nameAndPort.substring(0, colon), nameAndPort.substring(colon + 1));
    }

    private static List<String> readFile(String path) throws IOException {
        Path file = Path.of(path);
        if (Files.size(file) > FILE_LIMIT_BYTES) {
            throw new IOException("the file is larger than " + FILE_LIMIT_BYTES + " bytes");
        }
        // The file is decoded leniently, because editors may add a byte order mark, or save comments in another
        // encoding.
        return ByteOrderMark.strip(new String(Files.readAllBytes(file), StandardCharsets.UTF_8))
                .lines()
                .map(line -> line.replaceFirst("#.*", "").trim())
                .filter(line -> !line.isEmpty())
                .toList();
    }

    private static String reason(IOException e) {
        if (e instanceof NoSuchFileException) {
            return "there is no such file";
        }
        return e instanceof java.net.UnknownHostException ? "unknown host name" : String.valueOf(e.getMessage());
    }
}
