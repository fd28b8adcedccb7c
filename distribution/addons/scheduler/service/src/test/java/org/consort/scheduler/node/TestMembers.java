package org.consort.scheduler.node;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.host.ConsortNode;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.Scheduler;
import org.consort.scheduler.archive.Tar;
import org.consort.testkit.transport.Await;

/** Complete nodes of one group in this JVM, each with a scheduler. Their names are a, b and c. */
final class TestMembers implements AutoCloseable {

    private static final int TIMEOUT_SECONDS = 60;

    static final Await AWAIT = Await.real(TIMEOUT_SECONDS * 1000L);

    private final List<Node> nodes = new ArrayList<>();
    private final List<Group> groups = new ArrayList<>();
    private final List<GroupScheduler> schedulers = new ArrayList<>();
    private final Path secrets;

    TestMembers(Path folder, Capacity... capacities) throws Exception {
        this(folder, "", capacities);
    }

    TestMembers(Path folder, String operators, Capacity... capacities) throws Exception {
        secrets = Files.writeString(Files.createTempFile(folder, "secrets", ""), "k1 = " + "k1".repeat(32));
        for (Capacity capacity : capacities) {
            String name = String.valueOf((char) ('a' + nodes.size()));
            Node node =
                    Node.start(NodeSettings.named(name).with("tcp", "port", "0").property("letter", name));
            nodes.add(node);
            Group group = node.join(GroupSettings.named("work")
                    .seeds(seeds())
                    .with("bootstrap.delay.ms", "0")
                    // On a busy machine, the first use of a cipher takes longer than the default suspicion timeout.
                    .with("suspicion.timeout.ms", "20000")
                    .with("security.operators", operators));
            groups.add(group);
            group.joined().join();
            schedulers.add(new GroupScheduler(group, folder.resolve(name), () -> Set.of(secrets), capacity));
        }
    }

    /**
     * Switches the running group to encryption. Its schedulers must be configured to refuse jobs while the group is
     * unprotected.
     */
    void encrypt() {
        AWAIT.until(
                "all refuse jobs",
                () -> schedulers.stream().allMatch(each -> each.refusal().isPresent()));
        GroupSettings strict =
                GroupSettings.named("work").with("security", "encrypted").with("security.secrets", secrets.toString());
        groups.forEach(group -> ConsortNode.tightenSecurity(group, strict.with("security.transition", "none")));
        groups.forEach(group -> ConsortNode.tightenSecurity(group, strict));
        AWAIT.until(
                "all accept jobs",
                () -> schedulers.stream().allMatch(each -> each.refusal().isEmpty()));
    }

    /** Replaces the secrets of the encrypted group, and waits until all nodes use them. */
    void setSecrets(String... names) throws Exception {
        Files.write(
                secrets,
                Stream.of(names).map(name -> name + " = " + name.repeat(32)).toList());
        AWAIT.until(
                "all have the secrets",
                () -> groups.stream()
                        .allMatch(group -> group.admin().security().secrets().equals(List.of(names))));
    }

    private String[] seeds() {
        return groups.isEmpty()
                ? new String[0]
                : new String[] {groups.get(0).view().oldest().addresses().get("tcp")};
    }

    Group group(int member) {
        return groups.get(member);
    }

    Scheduler at(int member) {
        return schedulers.get(member).api();
    }

    GroupScheduler scheduler(int member) {
        return schedulers.get(member);
    }

    JobTable table(int member) {
        return new JobTable(group(member));
    }

    /** Waits until a job, as read at the last member, meets the condition, and returns the job. */
    Job await(String id, String what, Predicate<Job> condition) {
        AtomicReference<Job> seen = new AtomicReference<>();
        try {
            AWAIT.until(id + " " + what, () -> {
                seen.set(get(at(nodes.size() - 1).job(id)).orElseThrow());
                return condition.test(seen.get());
            });
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + ": " + seen, e);
        }
        return seen.get();
    }

    static Capacity slots(int count) {
        return new Capacity(count, true, 50, 0);
    }

    /**
     * Returns settings with one slot and a disk reserve that exceeds the free space, so that no archive can be stored,
     * but not by so much that jobs are paused.
     */
    static Capacity withoutRoomForArchives(Path disk) {
        return new Capacity(1, true, 50, disk.toFile().getUsableSpace() / 2 * 3);
    }

    static <T> T get(CompletableFuture<T> future) {
        return future.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }

    /** Replaces the scheduler of a member that stays in the group. */
    void reopen(int member, Path folder, Capacity capacity) throws Exception {
        schedulers.get(member).close();
        schedulers.set(
                member,
                new GroupScheduler(
                        groups.get(member),
                        folder.resolve(groups.get(member).self().name()),
                        Set::of,
                        capacity));
    }

    /** Makes a member hand its jobs over, as it does before a planned stop, and waits until it has finished. */
    void handOver(int member, Duration limit) {
        AWAIT.until(
                "it has handed over", () -> scheduler(member).handOver(limit).isEmpty());
    }

    /** Submits a job whose input is a directory. */
    Job submit(int member, JobSpec spec, Path input) throws IOException {
        try (InputStream archive = Tar.pack(input)) {
            return get(at(member).submit(spec, archive));
        }
    }

    /** Fetches the newest archive of a job through the last member, and unpacks it into the directory. */
    Path fetch(String id, Path directory) throws IOException {
        Scheduler scheduler = at(nodes.size() - 1);
        try (OutputStream out = Tar.unpack(Files.createDirectory(directory))) {
            get(scheduler.fetch(
                    id, get(scheduler.job(id)).orElseThrow().archives().get(0).sha256(), out));
        }
        return directory;
    }

    /** Makes the given member leave the group, and waits until it has left. */
    void leave(int member) {
        groups.get(member).leave().join();
    }

    @Override
    public void close() {
        for (GroupScheduler scheduler : schedulers) {
            scheduler.abort();
        }
        nodes.forEach(Node::close);
    }
}
