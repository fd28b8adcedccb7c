package org.consort.benchmarks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares the microbenchmark results of this checkout with those of an earlier commit. The two versions were run in
 * alternating rounds, and the results are JMH's CSV files {@code now-1.csv}, {@code base-1.csv}, {@code now-2.csv} and
 * so on.
 */
public final class MicrobenchmarkTable {

    /**
     * The tolerated ratio of new time to old time. A benchmark has regressed if its median ratio exceeds this value and
     * it is slower in every round.
     */
    private static final double TOLERATED = 1.1;

    private static final String MEMORY = "gc.alloc.rate.norm";
    private static final int SCORE = 4;
    private static final int FIRST_PARAMETER = 7;

    private final Map<String, Figures> figures = new TreeMap<>();

    /** One benchmark's nanoseconds and allocated bytes per operation, for each round. */
    private record Figures(List<Double> nanos, List<Double> bytes) {}

    private MicrobenchmarkTable(Path folder, String side) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.list(folder)) {
            files = all.filter(file -> file.getFileName().toString().startsWith(side + "-"))
                    .sorted()
                    .toList();
        }
        for (Path file : files) {
            Files.readAllLines(file).stream().skip(1).forEach(this::add);
        }
    }

    /** Prints a comparison of the results in the given folder. Exits with 1 if a benchmark has become slower. */
    public static void main(String[] arguments) {
        try {
            Path folder = Path.of(arguments[0]);
            List<String> lines = compare(folder);
            lines.forEach(System.out::println);
            System.exit(lines.stream().anyMatch(line -> line.endsWith("SLOWER")) ? 1 : 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a line for each benchmark. The line ends with {@code SLOWER} if the benchmark has regressed. */
    static List<String> compare(Path folder) throws IOException {
        MicrobenchmarkTable now = new MicrobenchmarkTable(folder, "now");
        MicrobenchmarkTable base = new MicrobenchmarkTable(folder, "base");
        List<String> lines = new ArrayList<>();
        now.figures.forEach((name, measured) -> {
            Figures before = base.figures.get(name);
            String line = String.format(
                    Locale.ROOT, "%-45s %10.1f ns %8.0f B", name, median(measured.nanos), median(measured.bytes));
            lines.add(before == null ? line : line + beside(before, measured));
        });
        return lines;
    }

    private static String beside(Figures before, Figures now) {
        List<Double> ratios = IntStream.range(0, now.nanos.size())
                .mapToObj(round -> now.nanos.get(round) / before.nanos.get(round))
                .toList();
        double middle = median(ratios);
        boolean isSlower = middle > TOLERATED && ratios.stream().allMatch(ratio -> ratio > 1);
        return String.format(
                Locale.ROOT,
                ", was %8.0f B, takes %.2f times as long%s",
                median(before.bytes),
                middle,
                isSlower ? " SLOWER" : "");
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }

    private void add(String line) {
        String[] words = line.replace("\"", "").split(",", -1);
        String[] name = words[0].split(":", 2);
        StringBuilder key =
                new StringBuilder(name[0].substring(name[0].lastIndexOf('.', name[0].lastIndexOf('.') - 1) + 1));
        for (int i = FIRST_PARAMETER; i < words.length; i++) {
            key.append(words[i].isEmpty() ? "" : " " + words[i]);
        }
        Figures of = figures.computeIfAbsent(key.toString(), k -> new Figures(new ArrayList<>(), new ArrayList<>()));
        if (name.length == 1) {
            of.nanos.add(Double.parseDouble(words[SCORE]));
        } else if (name[1].endsWith(MEMORY)) {
            of.bytes.add(Double.parseDouble(words[SCORE]));
        }
    }
}
