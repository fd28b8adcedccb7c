package org.consort.launcher.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcFolderTest {

    @Test
    void data_directory_may_use_a_variable_of_the_jvm_options(@TempDir Path home) throws IOException {
        Path etc = Files.createDirectory(home.resolve("etc"));
        Files.writeString(etc.resolve("container.properties"), "consort.data = ${disk}/data");
        Files.writeString(etc.resolve("jvm.options"), "-Ddisk=fast");

        assertEquals(home.resolve("fast/data"), new EtcFolder(home).dataDirectory());
    }
}
