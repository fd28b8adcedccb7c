package org.consort.testkit.fuzz;

/**
 * A fuzz target with a planted bug that coverage-guided fuzzing finds in a short run, but purely random input does not.
 */
public final class Planted {

    private Planted() {}

    /** Runs the fuzz target on one input. */
    public static void fuzzerTestOneInput(byte[] bytes) {
        if (bytes.length > 3 && bytes[0] == 'c') {
            if (bytes[1] == 0x17) {
                if (bytes[2] == 't') {
                    if (bytes[3] == (byte) 0xe1) {
                        throw new IllegalStateException("the planted bug");
                    }
                }
            }
        }
    }
}
