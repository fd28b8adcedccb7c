package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.consort.containers.FeatureNode.Behaviour;
import org.consort.containers.FeatureNode.Command;
import org.consort.processes.ProcessCluster;
import org.consort.processes.Program;
import org.consort.processes.Program.Result;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a feature update during which the disk of one member fills up, once in each phase of the update. Each home is a
 * small in-memory file system. Members are updated from the youngest to the oldest, and a blocking activator pauses the
 * update at the desired point.
 */
@Tag("outside")
@NeedsAddons
class FullDiskDeploymentTest {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private final List<Path> disks = new ArrayList<>();
    private FeatureGroup group;
    private FeatureNode oldest;
    private FeatureNode youngest;
    private TestFeature previous;
    private TestFeature next;

    @BeforeAll
    static void archive_the_classes_for_faster_starts() throws Exception {
        ConsortScript.run("prepare").expect(0);
    }

    @BeforeEach
    void install_a_feature() throws Exception {
        for (int number = 0; number < 3; number++) {
            Path disk = Files.createDirectory(folder.resolve("home" + number));
            Program.of("mount", "-t", "tmpfs", "-o", "size=48m,mode=700", "consort-test", disk)
                    .run()
                    .expect(0);
            disks.add(disk);
        }
        group = new FeatureGroup(TestHome.make(folder, "a", "b", "c"), ProcessCluster.onLoopback());
        group.bootstrap();
        String[] names = group.awaitIdle().get("members").split(",", -1);
        oldest = group.named(names[0]);
        youngest = group.named(names[2]);
        ThirdPartyFeatures features = new ThirdPartyFeatures(folder);
        previous = features.version(ThirdPartyFeatures.COMPILER, 1, versions -> 0);
        next = features.version(ThirdPartyFeatures.COMPILER, 2, versions -> 1);
        oldest.deploy("install", previous, "").result().expect(0);
    }

    @AfterEach
    void remove_the_disks() throws Exception {
        if (group != null) {
            group.close();
        }
        for (Path disk : disks) {
            Program.of("umount", "--lazy", disk).run().expect(0);
        }
    }

    /**
     * The new version has a jar of 2.5 MB. Depending on the free space, the jar cannot be stored at all, can be stored
     * only in part, or cannot be copied by the framework.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, 1_000_000, 4_000_000})
    void feature_update_rolls_back_if_a_disk_is_full_before_the_bundles_are_installed(int freeBytes) throws Exception {
        try (RandomAccessFile filler = new RandomAccessFile(fill(youngest).toFile(), "rw")) {
            filler.setLength(filler.length() - freeBytes);
        }

        oldest.deploy("update", next, "").result().expect(1).prints("rolled back: " + youngest + ": ");

        assertEquals(List.of(), group.starts(next));
        oldest.shell("feature history --last 1").prints("No space left");
        assertRunsAlsoAfterRestart(previous, youngest);
    }

    @Test
    void members_run_the_same_version_if_a_disk_fills_before_its_member_starts_the_new_version() throws Exception {
        Result result = updateAndFill(youngest, oldest);

        assertRunsAlsoAfterRestart(result.code() == 0 ? next : previous, oldest);
    }

    @Test
    void feature_update_commits_even_if_a_disk_fills_just_before_the_commit() throws Exception {
        updateAndFill(oldest, youngest).expect(0);

        assertRunsAlsoAfterRestart(next, youngest);
    }

    @Test
    void rollback_succeeds_if_a_disk_fills_just_before_the_rollback() throws Exception {
        oldest.order(next, Behaviour.THROW);

        updateAndFill(oldest, youngest).expect(1).prints("rolled back: " + oldest + ": ");

        assertRunsAlsoAfterRestart(previous, youngest);
    }

    /** Fills the disk of one member while another one is starting the new version. */
    private Result updateAndFill(FeatureNode starting, FeatureNode full) throws Exception {
        Path order = starting.order(next, Behaviour.BLOCK);
        Command update = oldest.deploy("update", next, "");
        group.awaitStart(next, starting);
        fill(full);
        Files.delete(order);
        return update.result();
    }

    /**
     * Asserts that the members run this version while the disk is still full. Then frees the disk and restarts all
     * members, which shows that the files on that disk are intact.
     */
    private void assertRunsAlsoAfterRestart(TestFeature version, FeatureNode full) throws Exception {
        group.assertRuns(version);
        group.nodes.forEach(FeatureNode::kill);
        Files.delete(full.home.folder().resolve("filler"));
        group.startStopped();
        group.assertRuns(version);
    }

    private static Path fill(FeatureNode node) throws IOException {
        Path filler = node.home.folder().resolve("filler");
        try (OutputStream out = Files.newOutputStream(filler)) {
            byte[] page = new byte[4096];
            assertThrows(IOException.class, () -> {
                while (true) {
                    out.write(page);
                }
            });
        }
        return filler;
    }
}
