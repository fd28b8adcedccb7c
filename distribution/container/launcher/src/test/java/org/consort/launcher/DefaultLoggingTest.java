package org.consort.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.rolling.RollingFileAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DefaultLoggingTest {

    @Test
    void ten_logs_are_kept_in_a_folder_whose_path_looks_like_a_pattern(@TempDir Path temporary) throws IOException {
        Path folder = temporary.resolve("100% sure %i %d{x}");
        LoggerContext context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        DefaultLogging logging = new DefaultLogging();
        logging.setContext(context);
        RollingFileAppender<ILoggingEvent> file = logging.file(folder);
        Logger log = context.getLogger("test");
        log.addAppender(file);

        for (int i = 0; i < 12; i++) {
            file.rollover();
            log.info("line {}", i);
        }
        file.stop();

        assertTrue(Files.readString(folder.resolve("consort.log")).contains("line 11"));
        List<String> oldest = Files.readAllLines(folder.resolve("consort.9.log"));
        assertEquals(1, oldest.size());
        assertTrue(oldest.get(0).endsWith("line 2"), oldest::toString);
        assertFalse(Files.exists(folder.resolve("consort.10.log")));
    }
}
