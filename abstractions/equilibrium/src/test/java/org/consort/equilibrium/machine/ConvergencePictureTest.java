package org.consort.equilibrium.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that the chart in docs/guide/equilibrium.md matches the behavior of the current code. Run with
 * {@code -Dpicture.update=true} to regenerate the chart.
 */
@Tag("full")
class ConvergencePictureTest {

    private static final Path PICTURE = Path.of("../../docs/guide/equilibrium.svg");

    @Test
    void chart_in_the_documentation_matches_the_simulation() throws IOException {
        String drawn = ConvergencePicture.draw();
        if (Boolean.getBoolean("picture.update")) {
            Files.writeString(PICTURE, drawn);
        }
        assertEquals(drawn, Files.readString(PICTURE), "draw it again with -Dpicture.update=true, and look at it");
    }
}
