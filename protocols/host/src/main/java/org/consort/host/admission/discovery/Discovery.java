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

/**
 * Where to look for the group: the configured seeds, with the current addresses of each source in its place.
 * {@code dns:HOST:PORT} stands for all addresses of a name, {@code file:PATH} for the lines of a file. Every request
 * for the addresses starts another lookup on a worker thread, for as long as the member runs. Group's thread.
 */
public final class Discovery {

    private static final int FILE_LIMIT_BYTES = 64 << 10;

    /** What the sources returned: addresses, and for each source without any, the reason. */
    public record Found(List<String> addresses, Map<String, String> missing) {}

    /** Resolves a host name to addresses with this port. */
    public interface Resolver {
        List<String> addressesOf(String host, String port) throws IOException;
    }

    private final MemberContext context;
    private List<String> seeds;
    private boolean looksUp;
    private Optional<Found> found = Optional.empty();

    /** The worker clears it, so that the lookups continue even if a full heap has lost a result. */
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

    /** Whether there is anything to look up. */
    boolean looksUp() {
        return looksUp;
    }

    /** Whether the sources have answered, even if without any address. If not, a lookup starts. */
    boolean isReady() {
        if (looksUp && found.isEmpty()) {
            startLookup();
            return false;
        }
        return true;
    }

    /** The addresses that the last lookup found. Starts another lookup. */
    public List<String> addresses() {
        if (!looksUp) {
            return seeds;
        }
        startLookup();
        return found.map(Found::addresses).orElse(List.of());
    }

    /** Sources that returned nothing, and why. The group may be at an address that they would have returned. */
    Map<String, String> missing() {
        return found.map(Found::missing).orElse(Map.of());
    }

    /** Does nothing while a lookup runs. */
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

    /** Looks up valid seeds, and blocks meanwhile. If a source fails, keeps the addresses that were found before. */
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
        // Editors may add a byte order mark, or save comments in another encoding.
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                .replaceFirst("^\ufeff", "")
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
