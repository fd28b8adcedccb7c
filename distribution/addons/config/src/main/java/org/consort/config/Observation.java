package org.consort.config;

import java.util.Map;
import java.util.Optional;

/**
 * What Config Admin holds for a PID, after somebody else than this add-on has changed it.
 *
 * @param properties empty if the configuration was deleted
 * @param file empty if the configuration has a file, and that can't be read
 */
record Observation(String pid, Origin origin, Optional<Map<String, Object>> properties, Optional<FileFacts> file) {

    /** Who has made the change. */
    enum Origin {
        /** File Install, which has read the file or noticed its removal. */
        FILE,
        /** Any other client of Config Admin, such as Karaf's commands. */
        CLIENT,
        /** Unknown, because the configuration was there before the add-on started. */
        FOUND
    }
}
