package org.consort.benchmarks.features;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Thrown when a side can't be measured, because a program that it needs is not on this machine. */
final class MissingProgramException extends Exception {

    private static final long serialVersionUID = 1;

    MissingProgramException(String message) {
        super(message);
    }

    /** Throws unless the program is on the search path. The message names the Debian package that contains it. */
    static void check(String program, String debianPackage) throws MissingProgramException {
        if (Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .noneMatch(folder -> Files.isExecutable(Path.of(folder, program)))) {
            throw new MissingProgramException(program + " is not installed (package " + debianPackage + ")");
        }
    }
}
