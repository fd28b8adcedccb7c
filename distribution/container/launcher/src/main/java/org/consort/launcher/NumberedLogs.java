package org.consort.launcher;

import ch.qos.logback.core.rolling.RollingPolicyBase;
import ch.qos.logback.core.rolling.RolloverFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * Keeps the older logs as {@code consort.1.log} to {@code consort.9.log}. Logback's own policy takes the path as a
 * pattern, in which a percent sign can't be escaped.
 */
final class NumberedLogs extends RollingPolicyBase {

    private static final int OLD_FILES = 9;

    private final Path folder;

    NumberedLogs(Path folder) {
        this.folder = folder;
    }

    @Override
    public String getActiveFileName() {
        return file(0).toString();
    }

    @Override
    public void rollover() {
        try {
            for (int age = OLD_FILES - 1; age >= 0; age--) {
                if (Files.exists(file(age))) {
                    Files.move(file(age), file(age + 1), StandardCopyOption.REPLACE_EXISTING);
                }
            }
        } catch (IOException e) {
            throw new RolloverFailure("the logs in " + folder + " can't be renamed", e);
        }
    }

    private Path file(int age) {
        return folder.resolve(age == 0 ? "consort.log" : "consort." + age + ".log");
    }
}
