package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.consort.processes.Await;
import org.consort.processes.Program;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the planned shutdown of a real container that is running a job. */
@Tag("full")
@NeedsAddons
class HandOverTest {

    private static Program.Result job(TestHome home, String subcommand, String... words) throws Exception {
        return ConsortScript.program("job", subcommand, "--home", home.folder(), words)
                .run();
    }

    @Test
    void stopping_a_node_shows_the_job_hand_over_and_completes_although_the_job_survives_sigterm(@TempDir Path folder)
            throws Exception {
        TestHome home = TestHome.make(folder, "a").get(0);
        home.configure("org.consort.scheduler-test", "group = test", "slots = 1", "unprotected = true");
        home.addToGroup("protocol = quorum", "quorum.storage = durable");
        Path framework = home.folder().resolve("etc/container.properties");
        Files.writeString(
                framework, TestHome.withLines(Files.readString(framework), "consort.handover.timeout.ms=10s"));
        Path up = folder.resolve("up");
        String line = "[ -e restart ] && exec cat restart; trap 'echo saved >restart' TERM; ls " + home.folder()
                + " >seen; mv seen " + up + "; while :; do sleep 1; done";
        try {
            home.run("start", "--wait", "90s").expect(0);
            job(home, "submit", "--id", "j", "--checkpoint", "restart", "--copies", "1", line)
                    .expect(0);
            Await.until("it runs", () -> Files.exists(up));
            assertFalse(Files.readString(up).contains("etc"), "the job sees the node's home");

            FutureTask<Program.Result> stop = new FutureTask<>(() -> home.run("stop"));
            new Thread(stop).start();
            Await.until("it hands over", () -> home.log().contains("handing over jobs"));
            home.run("start", "--wait", "90s").expect(0).prints("starting in");
            stop.get().expect(0).prints("handing over jobs: j (exiting)");

            job(home, "wait", "j").expect(0).prints("resumed from restart");
            job(home, "output", "j").expect(0).prints("saved");

            job(home, "submit", "--id", "once", "touch " + up + ".once; sleep 1000")
                    .expect(0);
            Await.until("it runs", () -> Files.exists(folder.resolve("up.once")));
            home.run("stop").expect(1).prints("would lose the running jobs [once]");
            job(home, "cancel", "once").expect(0);
            job(home, "wait", "once").prints("CANCELLED");
            home.run("stop").expect(0);
        } finally {
            TestHome.destroy(List.of(home));
        }
    }
}
