package org.consort.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.control.Change;
import org.consort.control.Control;
import org.consort.control.Handler;
import org.consort.control.HistoryRecord;
import org.consort.control.InlineHandler;
import org.consort.database.Database;
import org.consort.equilibrium.Equilibrium;
import org.consort.equilibrium.MaxMap;
import org.consort.host.ConsortNode;
import org.consort.host.durable.backup.BackupFile;
import org.consort.host.durable.backup.ReadOnlyDisk;
import org.consort.memory.Memory;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.VirtualClock;

/**
 * Simulates the applications of an {@link OperatorRun}, and checks two rules. <em>Kept</em>: acknowledged writes are
 * not lost. <em>Honest</em>: a member that does not serve requests reports a status condition. Each write creates an
 * item with a new name in one of the models, and nothing is ever deleted.
 */
final class OperatorRules {
    private static final Pattern WRITE = Pattern.compile("w\\d{5}");

    /**
     * How long a member may fail to serve requests without reporting a condition: five seconds, plus two ticks in which
     * to notice the problem.
     */
    private static final long UNSERVED_NANOS = 5_100 * VirtualClock.MILLI;

    /** A member that has just cleared its last condition has this long to answer. */
    private static final long ANSWER_NANOS = 1_000 * VirtualClock.MILLI;

    private enum Request {
        DATABASE,
        MEMORY,
        CONTROL,
        EQUILIBRIUM,
        MESSAGE
    }

    /** Tracks the requests of one kind that were made since a request of that kind was last served. */
    private static final class Unserved {
        long firstNanos = Long.MAX_VALUE;
        long lastRefusedNanos = Long.MIN_VALUE;
        int open;

        /**
         * The time since which at least one request has been pending. An earlier request that was refused while a
         * condition was reported does not prove that the member has been unable to serve since then.
         */
        long openNanos;
    }

    /** The state of the simulated application in one container. */
    private static final class Client {
        final Group group;
        final Map<Request, Unserved> unserved = new EnumMap<>(Request.class);
        long nextWriteNanos;
        long conditionNanos;
        int writes;

        Client(Group group) {
            this.group = group;
        }
    }

    private final VirtualClock clock;
    private final long writeGapNanos;
    private final Map<SimMachine, Client> clients = new HashMap<>();
    private final Set<String> acknowledged = new TreeSet<>();

    /** The writes that the group must still have, because no event since their acknowledgement permits their loss. */
    private final Set<String> promised = new TreeSet<>();

    /** The writes that each running process has held while it was a member. */
    private final Map<SimMachine, Set<String>> held = new HashMap<>();

    private int writes;
    private boolean promises = true;
    private boolean isWriting = true;

    OperatorRules(VirtualClock clock, long writeGapMillis) {
        this.writeGapNanos = writeGapMillis * VirtualClock.MILLI;
        this.clock = clock;
    }

    // ---- the applications

    /** Submits a write if one is due, and checks the rule Honest. */
    void step(SimMachine machine, boolean isPaused) {
        Optional<Group> group = machine.group();
        if (group.isEmpty()) {
            return;
        }
        Client client = clients.compute(
                machine, (same, last) -> last != null && last.group == group.get() ? last : new Client(group.get()));
        long now = clock.nowNanos();
        // Treat a paused process as reporting a condition, because its status cannot be read.
        if (isPaused || reportsProblem(client.group)) {
            client.conditionNanos = now;
        }
        checkHonest(machine, client, now);
        if (isWriting && !isPaused && now >= client.nextWriteNanos) {
            client.nextWriteNanos = now + writeGapNanos;
            machine.execute(() -> write(machine, client));
        }
    }

    /**
     * Returns true if the status has a condition. The warning about overwritten entries is ignored, because this
     * operator trusts its disks.
     */
    static boolean reportsProblem(Group group) {
        return group.status().conditions().stream()
                .anyMatch(condition -> condition.kind() != Group.Condition.Kind.ENTRIES_OVERWRITTEN);
    }

    private void write(SimMachine machine, Client client) {
        Request kind = Request.values()[client.writes++ % Request.values().length];
        String name = "w%05d".formatted(++writes);
        long askedNanos = clock.nowNanos();
        Unserved unserved = client.unserved.computeIfAbsent(kind, same -> new Unserved());
        unserved.firstNanos = Math.min(unserved.firstNanos, askedNanos);
        if (unserved.open++ == 0) {
            unserved.openNanos = askedNanos;
        }
        Outcome.of(submit(client.group, kind, name)).thenAccept(outcome -> {
            unserved.open--;
            if (!outcome.isDone()) {
                unserved.lastRefusedNanos = Math.max(unserved.lastRefusedNanos, askedNanos);
                return;
            }
            client.unserved.remove(kind);
            if (kind != Request.MESSAGE) {
                acknowledged.add(name);
                held.computeIfAbsent(machine, same -> new TreeSet<>()).add(name);
                if (promises) {
                    promised.add(name);
                }
            }
        });
    }

    private static CompletableFuture<?> submit(Group group, Request kind, String name) {
        try {
            return request(group, kind, name);
        } catch (NotExecutedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static CompletableFuture<?> request(Group group, Request kind, String name) {
        return switch (kind) {
            case DATABASE -> model(group, Database.class).create(name);
            case MEMORY -> model(group, Memory.class).create(name, 8);
            case CONTROL -> change(model(group, Control.class), name);
            case EQUILIBRIUM -> model(group, Equilibrium.class).open(name, new MaxMap());
            case MESSAGE -> group.submit(ByteBuffer.allocate(100));
        };
    }

    private static CompletableFuture<?> change(Control control, String type) {
        control.register(type, (InlineHandler) execution -> Handler.EMPTY);
        return control.submit(Change.of(type, ""));
    }

    /**
     * Returns a model's API, or throws if the model is missing. A container that has started without a model has no
     * service for that model, so its clients are refused.
     */
    private static <T> T model(Group group, Class<T> type) {
        if (!ConsortNode.models(group).containsKey(type)) {
            throw new Outcome.NotExecuted<>(Outcome.Reason.NOT_A_MEMBER, "there is no " + type.getName()).exception();
        }
        return group.get(type);
    }

    /** Returns the names of the writes in a node's models, or empty while the node lacks one of the models. */
    private static Optional<Set<String>> read(Group group) {
        try {
            Set<String> names =
                    new TreeSet<>(model(group, Database.class).tables().keySet());
            names.addAll(model(group, Memory.class).regions().keySet());
            names.addAll(model(group, Equilibrium.class).agreements().keySet());
            model(group, Control.class).history().records().stream()
                    .map(HistoryRecord::type)
                    .forEach(names::add);
            return Optional.of(names);
        } catch (NotExecutedException e) {
            return Optional.empty();
        }
    }

    void setWriting(boolean now) {
        isWriting = now;
    }

    /** Returns true if all requests at these machines have completed. */
    boolean isIdle(Collection<SimMachine> machines) {
        return machines.stream()
                .flatMap(machine -> Stream.ofNullable(clients.get(machine)))
                .flatMap(client -> client.unserved.values().stream())
                .allMatch(unserved -> unserved.open == 0);
    }

    // ---- the rule "Honest": a member that does not serve requests reports a status condition

    /** Forgets the earlier refusals after the group has healed, so that they do not count towards the next outage. */
    void healed() {
        for (Client client : clients.values()) {
            client.unserved
                    .values()
                    .forEach(
                            unserved -> unserved.firstNanos = unserved.open > 0 ? unserved.firstNanos : Long.MAX_VALUE);
        }
    }

    private static void checkHonest(SimMachine machine, Client client, long now) {
        client.unserved.forEach((kind, unserved) -> {
            boolean isUnexplained = unserved.lastRefusedNanos > client.conditionNanos + ANSWER_NANOS
                    || unserved.open > 0 && now - Math.max(client.conditionNanos, unserved.openNanos) > UNSERVED_NANOS;
            if (isUnexplained && client.conditionNanos < now && now - unserved.firstNanos > UNSERVED_NANOS) {
                throw new AssertionError("Honest: " + machine.name() + " has served no " + kind + " request since "
                        + unserved.firstNanos / VirtualClock.MILLI + " ms, and has no condition");
            }
        });
    }

    // ---- the rule "Kept": acknowledged writes are not lost

    /** Records the writes that a member currently holds. */
    void observe(SimMachine machine) {
        machine.group()
                .filter(group -> group.state() == Group.State.ACTIVE || group.state() == Group.State.BLOCKED)
                .flatMap(OperatorRules::read)
                .ifPresent(held.computeIfAbsent(machine, same -> new TreeSet<>())::addAll);
    }

    /** Forgets the writes that a process held, because the process has ended. */
    void forget(SimMachine machine) {
        held.remove(machine);
    }

    /**
     * Permits the loss of writes. Until the next {@link #checkKept}, the group must keep only the writes that some
     * running process still holds.
     */
    void excuseLosses() {
        promises = false;
        promised.clear();
    }

    /** Deletes the rescue files, which permits the loss of their writes unless those were promised. */
    void dismiss(Collection<SimMachine> machines) {
        for (Path file : RescueFiles.of(machines)) {
            List<String> names = rescued(file);
            held.values().forEach(each -> names.forEach(each::remove));
            RescueFiles.delete(file);
        }
    }

    /** Returns the writes that a backup must contain if it starts now. */
    Set<String> promised() {
        return Set.copyOf(promised);
    }

    /** Records that the group restarts from a backup that contains these writes. */
    void restored(Set<String> names) {
        excuseLosses();
        promised.addAll(names);
    }

    /**
     * Checks that the members of a healed, idle group have all required writes. From then on, every write that they
     * serve must be kept.
     */
    void checkKept(Collection<SimMachine> members) {
        Set<String> required = new TreeSet<>();
        held.values().forEach(required::addAll);
        for (SimMachine member : members) {
            Stream.ofNullable(member.dataDirectory().toFile().listFiles((folder, name) -> name.endsWith(".backup")))
                    .flatMap(Stream::of)
                    .forEach(file -> required.addAll(rescued(file.toPath())));
        }
        required.retainAll(acknowledged);
        for (SimMachine member : members) {
            // The status lists a dismissed file for up to two more seconds.
            member.group().orElseThrow().status().rescueFiles().stream()
                    .filter(Files::exists)
                    .forEach(file -> required.removeAll(rescued(file)));
        }
        required.addAll(promised);
        for (SimMachine member : members) {
            Set<String> served = read(member.group().orElseThrow()).orElseThrow();
            List<String> lost =
                    required.stream().filter(name -> !served.contains(name)).toList();
            if (!lost.isEmpty()) {
                throw new AssertionError("Kept: " + member.name() + " lacks " + lost.size() + " of " + required.size()
                        + " writes, from " + lost.get(0) + " on");
            }
            held.put(member, served);
            promised.addAll(served);
        }
        promises = true;
    }

    private static List<String> rescued(Path file) {
        try {
            BackupFile.read(new ReadOnlyDisk(file.getParent(), bytes -> {}), file.toString());
            return WRITE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                    .results()
                    .map(MatchResult::group)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
