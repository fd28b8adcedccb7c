package org.consort.demo.examples;

import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import org.consort.Group;
import org.consort.equilibrium.Agreement;
import org.consort.equilibrium.Equilibrium;
import org.consort.equilibrium.MaxMap;

/** Members follow one long stream, and agree on how much of it they can delete. */
public final class StreamReaders {

    private static final long RECORDS = 2000;

    public static void main(String[] arguments) throws IOException {
        Example.run(arguments, StreamReaders::read);
    }

    private static String read(Group group, int member) throws InterruptedException {
        String self = group.self().name();
        Agreement<Map<String, Long>> positions = group.get(Equilibrium.class).agreement("positions", new MaxMap());
        positions.open().join();
        positions.propose(Map.of(self, 0L));
        // A new reader starts where the fastest one is, because earlier records may be deleted.
        long position = Collections.max(positions.freeze().join().values());
        positions.propose(Map.of(self, position));
        System.out.println("starts after record " + position);
        while (position < RECORDS) {
            Thread.sleep(4L + member); // Each member reads at its own speed.
            position++;
            positions.propose(Map.of(self, position)); // This needs no log entry for each record.
            if (position % 200 == 0) {
                Map<String, Long> frozen = positions.freeze().join();
                System.out.println("read " + position + ", froze " + frozen + ", can trim " + trimPoint(group, frozen));
            }
        }
        while (trimPoint(group, positions.freeze().join()) < RECORDS) {
            Thread.sleep(200); // Slower readers are still at work.
        }
        return "all " + RECORDS + " records can be deleted";
    }

    /** The last record that no reader needs. A dead reader stays in the map, so only the view's members count. */
    private static long trimPoint(Group group, Map<String, Long> frozen) {
        return group.view().members().stream()
                .mapToLong(reader -> frozen.getOrDefault(reader.name(), 0L))
                .min()
                .orElseThrow();
    }
}
