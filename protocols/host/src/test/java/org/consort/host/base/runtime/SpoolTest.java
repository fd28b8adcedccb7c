package org.consort.host.base.runtime;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpoolTest {

    @Test
    void reading_a_closed_spool_throws_instead_of_returning_zeros(@TempDir Path directory) throws IOException {
        Spool spool = new Spool(new DataDirectory(directory));
        spool.write(new byte[] {1, 2, 3});

        spool.close();

        assertThrows(IOException.class, () -> spool.read(0, 3));
    }
}
