package org.consort.shell;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.osgi.service.log.LogEntry;
import org.osgi.service.log.LogLevel;
import org.osgi.service.log.LogReaderService;

/** The latest errors in the log. */
final class LastErrors {

    private final LogReaderService log;

    LastErrors(LogReaderService log) {
        this.log = log;
    }

    /** Returns the latest error that contains this text, if it was not logged before a time in milliseconds. */
    Optional<String> about(String part, long since) {
        List<LogEntry> youngestFirst = Collections.list(log.getLog());
        return youngestFirst.stream()
                .filter(entry -> entry.getLogLevel() == LogLevel.ERROR && entry.getTime() >= since)
                .map(LogEntry::getMessage)
                .filter(message -> message.contains(part))
                .findFirst();
    }
}
