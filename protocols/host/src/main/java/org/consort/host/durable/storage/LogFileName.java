package org.consort.host.durable.storage;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parsed name of a segment file or snapshot file of a group's log.
 *
 * @param epochLog the number of the epoch log that the file belongs to, starting at 1
 * @param generation the generation of the file's records, starting at 1; a snapshot is followed by the records of its
 *     own generation and all later generations
 * @param segment the number of the segment, starting at 1; 0 for a snapshot
 */
record LogFileName(long epochLog, long generation, long segment) {

    private static final Pattern SEGMENT = Pattern.compile("(\\d{6,})-(\\d{6,})-(\\d{6,})\\.log");
    private static final Pattern SNAPSHOT = Pattern.compile("(\\d{6,})-(\\d{6,})\\.snapshot");
    private static final String UNFINISHED = ".unfinished";

    static Optional<LogFileName> segmentOf(String name) {
        Matcher matcher = SEGMENT.matcher(name);
        return matcher.matches()
                ? Optional.of(new LogFileName(number(matcher, 1), number(matcher, 2), number(matcher, 3)))
                : Optional.empty();
    }

    static Optional<LogFileName> snapshotOf(String name) {
        Matcher matcher = SNAPSHOT.matcher(name);
        return matcher.matches()
                ? Optional.of(new LogFileName(number(matcher, 1), number(matcher, 2), 0))
                : Optional.empty();
    }

    /** Returns true if the name belongs to an incompletely written file, which can't be used. */
    static boolean isUnfinished(String name) {
        return name.endsWith(UNFINISHED);
    }

    private static long number(Matcher matcher, int group) {
        return Long.parseLong(matcher.group(group));
    }

    String text() {
        return segment == 0
                ? String.format(Locale.ROOT, "%06d-%06d.snapshot", epochLog, generation)
                : String.format(Locale.ROOT, "%06d-%06d-%06d.log", epochLog, generation, segment);
    }

    String unfinished() {
        return text() + UNFINISHED;
    }
}
