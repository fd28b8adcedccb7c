package org.consort.scheduler;

import java.nio.file.FileSystems;
import java.nio.file.PathMatcher;
import java.util.regex.PatternSyntaxException;

/**
 * Defines when a job's directory is saved as a checkpoint, and how many members keep a copy.
 *
 * <p>When the command has written and closed a file that matches the pattern, the scheduler pauses the command, and
 * copies its whole directory. A later attempt starts in that copy. See {@code docs/guide/checkpoints.md}.
 *
 * @param pattern a {@linkplain java.nio.file.FileSystem#getPathMatcher glob} of 1 to 255 characters for regular files,
 *     relative to the job's directory, such as {@code restart.*}. If a checkpoint has several files, the pattern must
 *     match the file that is written last
 * @param copies how many members must have a checkpoint on disk before it is committed, including the member that runs
 *     the command: 1 to {@link #MAX_COPIES}
 */
public record CheckpointPolicy(String pattern, int copies) {

    /** The default number of copies, with which a job survives the loss of one disk at a time. */
    public static final int DEFAULT_COPIES = 2;

    /** The default number of attempts of a job with checkpoints. Each resumption after a crash uses one. */
    public static final int DEFAULT_ATTEMPTS = 5;

    /** The maximum number of copies of a checkpoint that a policy may require. */
    public static final int MAX_COPIES = 9;

    /**
     * Checks both values.
     *
     * @throws IllegalArgumentException if a value is invalid; the message explains why
     */
    public CheckpointPolicy {
        if (!pattern.matches("[^\0]{1,255}") || ("/" + pattern + "/").matches("(?s).*/\\.{0,2}/.*")) {
            throw new IllegalArgumentException("invalid checkpoint pattern '" + pattern
                    + "': use a path within the job's directory, such as 'restart.*' or 'step-*/done'");
        }
        if (copies < 1 || copies > MAX_COPIES) {
            throw new IllegalArgumentException(copies + " copies: use 1 to " + MAX_COPIES);
        }
        compile(pattern);
    }

    /** Returns a matcher for paths that are relative to the job's directory. */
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
