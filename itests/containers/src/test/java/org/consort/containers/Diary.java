package org.consort.containers;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consort.service.Incremental;
import org.consort.service.Replicated;

/** The service in the frozen logs of {@link MigrationTest}. They contain its names, so never change those. */
public interface Diary {

    record Line(String text, int mood) {}

    CompletableFuture<Integer> add(Line line, List<String> tags);

    /** Returns the number of lines, and a hash of all of them in their order. */
    String summary();

    class Whole implements Diary, Replicated {
        private int count;
        private int hash;

        @Override
        public CompletableFuture<Integer> add(Line line, List<String> tags) {
            return CompletableFuture.completedFuture(append((line.text() + line.mood() + tags).hashCode()));
        }

        int append(int line) {
            hash = 31 * hash + line;
            return ++count;
        }

        @Override
        public String summary() {
            return count + " " + hash;
        }

        @Override
        public void save(OutputStream out) throws IOException {
            new DataOutputStream(out).writeUTF(summary());
        }

        @Override
        public void load(InputStream in) throws IOException {
            String[] summary = new DataInputStream(in).readUTF().split(" ");
            count = Integer.parseInt(summary[0]);
            hash = Integer.parseInt(summary[1]);
        }
    }

    final class InParts extends Whole implements Incremental {
        private final List<Integer> changes = new ArrayList<>();

        @Override
        int append(int line) {
            changes.add(line);
            return super.append(line);
        }

        @Override
        public void takeChanges(OutputStream out) throws IOException {
            for (int line : changes) {
                new DataOutputStream(out).writeInt(line);
            }
            changes.clear();
        }

        @Override
        public void apply(InputStream in) throws IOException {
            while (in.available() > 0) {
                super.append(new DataInputStream(in).readInt());
            }
        }
    }
}
