package org.consort.testkit.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.consort.internal.FileTrees;

/** Deletes the directory that holds the files of a simulation run. */
final class RunCleanup {

    private RunCleanup() {}

    static void delete(Path folder) {
        try {
            FileTrees.delete(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
