package org.consort.host.base.runtime;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpoolTest {

    @Test
    void a_closed_spool_does_not_read_as_zeros(@TempDir Path directory) throws IOException {
        Spool spool = new Spool(new DataDirectory(directory));
        spool.write(new byte[] {1, 2, 3});

        spool.close();

        assertThrows(IOException.class, () -> spool.read(0, 3));
    }
}
