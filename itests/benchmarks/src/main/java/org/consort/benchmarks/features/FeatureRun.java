package org.consort.benchmarks.features;

import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import org.consort.benchmarks.RunFolders;

/** Measures the selected rows, and prints each line of the table as soon as its row has finished. */
final class FeatureRun {

    private final FeaturePlan plan;
    private final RunFolders folders;
    private final PrintStream out;
    private boolean hasFailed;

    FeatureRun(FeaturePlan plan, RunFolders folders, PrintStream out) {
        this.plan = plan;
        this.folders = folders;
        this.out = out;
    }

    /** Runs in the JVM that {@link FeatureBench} starts, with the same arguments. */
    public static void main(String[] arguments) {
        FeaturePlan plan = FeaturePlan.of(List.of(arguments));
        PrintStream table = System.out;
        // Keep whatever the products print out of the table.
        System.setOut(System.err);
        boolean succeeded = new FeatureRun(plan, RunFolders.configured(true), table).run(plan.select(Catalog.of(plan)));
        System.exit(succeeded ? 0 : 1);
    }

    /** Returns false if a row failed. A row whose program is not installed has not failed. */
    boolean run(List<Section> sections) {
        out.println(FeatureTable.header(plan.showsGrowth()));
        for (Section section : sections) {
            try (Testbed testbed = new Testbed(section.stack(), folders)) {
                section.rows().forEach(row -> out.println(line(row, testbed)));
            }
        }
        return !hasFailed;
    }

    private String line(Row row, Testbed testbed) {
        Comparison usual = compare(row, row.input().size(), testbed);
        if (!plan.showsGrowth()) {
            return FeatureTable.line(row, usual);
        }
        Optional<Comparison> second =
                row.input().hasSize() ? Optional.of(compare(row, row.input().secondSize(), testbed)) : Optional.empty();
        return FeatureTable.line(row, usual, second);
    }

    private Comparison compare(Row row, int size, Testbed testbed) {
        Comparison comparison = Comparison.measure(row, new Trial(testbed, size, row.callers()), plan.timing());
        if (comparison.hasFailed()) {
            hasFailed = true;
            // The failure may have left a product in a state that would distort the next rows.
            testbed.close();
        }
        return comparison;
    }
}
