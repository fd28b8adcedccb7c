package org.consort.scheduler;

import java.nio.file.FileSystems;
import java.nio.file.PathMatcher;
import java.util.regex.PatternSyntaxException;

/**
 * Which files of a job are checkpoints, and how many members keep them.
 *
 * <p>The command writes a file or directory in {@code $CONSORT_CHECKPOINT_DIR}, and renames it to a matching name when it is complete. The scheduler
 * then moves it away, and copies it. A later attempt finds it at {@code $CONSORT_RESTART}. See {@code docs/guide/checkpoints.md}.
 *
 * @param pattern a {@linkplain java.nio.file.FileSystem#getPathMatcher glob} of 1 to 255 characters without a slash, such as {@code restart.*}
 * @param copies how many members must have a checkpoint on disk before it is committed, including the one that runs the command: 1 to
 *     {@link #MAX_COPIES}
 */
public record CheckpointPolicy(String pattern, int copies) {

    /** The number of copies with which a job survives the loss of one disk at a time. */
    public static final int DEFAULT_COPIES = 2;

    /** The maximum number of copies. */
    public static final int MAX_COPIES = 9;

    /**
     * Checks both values.
     *
     * @throws IllegalArgumentException says what is wrong
     */
    public CheckpointPolicy {
        if (!pattern.matches("[^/\0]{1,255}")) {
            throw new IllegalArgumentException("invalid checkpoint pattern '" + pattern
                    + "': use a file name without a directory, such as 'restart.*'");
        }
        if (copies < 1 || copies > MAX_COPIES) {
            throw new IllegalArgumentException(copies + " copies: use 1 to " + MAX_COPIES);
        }
        var unused = compile(pattern);
    }

    /** Returns a matcher for the file names of checkpoints. */
    public PathMatcher matcher() {
        return compile(pattern);
    }

    private static PathMatcher compile(String pattern) {
        try {
            return FileSystems.getDefault().getPathMatcher("glob:" + pattern);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "invalid checkpoint pattern '" + pattern + "': " + e.getDescription(), e);
        }
    }
}
