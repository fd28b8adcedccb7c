package org.consort.containers;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/**
 * The base class of tests that use containers. After each test, it stops the containers in {@link #homes} and in
 * {@link #containers}.
 */
abstract class ContainerFixture {

    private static boolean isArchived;

    @TempDir
    Path folder;

    /** The homes in which the test may start processes. */
    List<TestHome> homes = List.of();

    /** The containers in this JVM. */
    final List<EmbeddedContainer> containers = new ArrayList<>();

    @BeforeAll
    static void archiveClasses() throws Exception {
        if (Boolean.getBoolean("consort.prepare") && !isArchived) {
            ConsortScript.run("prepare").expect(0);
            isArchived = true;
        }
    }

    /** Creates the home for a group with a single member. */
    TestHome singleHome() throws IOException {
        homes = TestHome.make(folder, "a");
        return homes.get(0);
    }

    /** Starts a container in this JVM, with these additional bundles. */
    EmbeddedContainer embed(TestHome home, Path... bundles) throws Exception {
        EmbeddedContainer container = new EmbeddedContainer(home);
        containers.add(container);
        for (Path bundle : bundles) {
            container.add(bundle);
        }
        return container;
    }

    @AfterEach
    void endContainers() throws Exception {
        TestHome.destroy(homes);
        for (EmbeddedContainer container : containers) {
            container.close();
        }
    }
}
