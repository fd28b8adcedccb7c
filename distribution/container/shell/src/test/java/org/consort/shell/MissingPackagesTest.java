package org.consort.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class MissingPackagesTest {

    private static final String SPI = "org.consort.spi.protocol";

    @Test
    void wrong_package_version_is_reported_with_the_available_versions() {
        String filter = "(&(osgi.wiring.package=" + SPI + ")(version>=2.0.0)(!(version>=3.0.0)))";

        assertEquals(
                "package " + SPI + " of version >= 2.0.0 and < 3.0.0, but the available versions are 0.1.0",
                MissingPackages.ofPackage(SPI, filter, List.of("0.1.0")));
    }

    @Test
    void package_that_no_bundle_exports_is_reported_by_name() {
        assertEquals(
                "package org.other, which no bundle exports",
                MissingPackages.ofPackage("org.other", "(osgi.wiring.package=org.other)", List.of()));
    }
}
