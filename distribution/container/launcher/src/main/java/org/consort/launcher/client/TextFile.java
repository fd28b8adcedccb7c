package org.consort.launcher.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.consort.internal.ByteOrderMark;

/** Reads files that people edit: UTF-8, with or without a byte order mark. Comments may be in another encoding. */
public final class TextFile {

    private TextFile() {}

    /** Returns the text, with U+FFFD for bytes that are not UTF-8. */
    public static String read(Path file) throws IOException {
        return ByteOrderMark.strip(new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
    }
}
