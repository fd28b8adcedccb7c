package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the launcher either starts a container that can report its problems, or fails with the reason. */
@Tag("full")
class StartupTest extends ContainerFixture {

    @Test
    void container_starts_with_arabic_digits_and_logs_despite_a_broken_logback_xml() throws Exception {
        TestHome home = singleHome();
        Files.writeString(home.folder().resolve("etc/jvm.options"), "-Duser.language=ar -Duser.country=EG");
        Files.writeString(home.folder().resolve("etc/logback.xml"), "<configuration><appe");

        home.run("start").prints("logback.xml is not used");

        Await.until("the group", () -> home.status().contains("ACTIVE"), home::log);
        assertTrue(Files.readString(home.folder().resolve("log/consort.log")).contains("view=1"));
    }

    @Test
    void container_whose_essential_bundles_do_not_start_exits_with_the_reason() throws Exception {
        TestHome home = singleHome();
        Files.writeString(
                home.folder().resolve("etc/container.properties"),
                "\norg.osgi.framework.system.packages=none\n",
                StandardOpenOption.APPEND);

        home.run("start").prints("exited during startup").prints("an essential bundle does not");
    }
}
