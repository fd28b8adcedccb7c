package org.consort.launcher.client;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/** Reads files that people edit: UTF-8, with or without a byte order mark. Comments may be in another encoding. */
public final class TextFile {

    private TextFile() {}

    /** Returns the text, with U+FFFD for bytes that are not UTF-8. */
    public static String read(Path file) throws IOException {
        String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        return text.startsWith("\ufeff") ? text.substring(1) : text;
    }

    /**
     * Reads lines {@code key = value}.
     *
     * @throws IOException if the file is unreadable or invalid; the message names it and says what to do
     */
    public static Properties properties(Path file) throws IOException {
        if (!Files.isReadable(file)) {
            throw new IOException(file + " can't be read: check its owner and permissions");
        }
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(read(file)));
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    file + " can't be read: " + e.getMessage() + " Write each backslash as two backslashes", e);
        }
        if (properties.toString().contains("\ufffd")) {
            throw new IOException(file + " has a setting that is not UTF-8: save it as UTF-8");
        }
        return properties;
    }
}
