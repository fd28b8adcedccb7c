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
 * The applications of an {@link OperatorRun}, and the rules <em>Kept</em> and <em>Honest</em>. Each write creates
 * something with a new name in one of the models, and nothing is ever deleted.
 */
final class OperatorRules {
    private static final Pattern WRITE = Pattern.compile("w\\d{5}");

    /** Five seconds, and two ticks in which the member can notice that. */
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

    /** The requests of one kind since the last one that was served. */
    private static final class Unserved {
        long firstNanos = Long.MAX_VALUE;
        long lastRefusedNanos = Long.MIN_VALUE;
        int open;

        /**
         * Since when some request has been open. An earlier one, refused with a condition, is no proof that the member
         * could not serve since.
         */
        long openNanos;
    }

    /** The application in one container. */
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

    /** The writes that must be served, because nothing has happened since that excuses their loss. */
    private final Set<String> promised = new TreeSet<>();

    /** What each running process has had as a member. */
    private final Map<SimMachine, Set<String>> held = new HashMap<>();

    private int writes;
    private boolean promises = true;
    private boolean isWriting = true;

    OperatorRules(VirtualClock clock, long writeGapMillis) {
        this.writeGapNanos = writeGapMillis * VirtualClock.MILLI;
        this.clock = clock;
    }

    // ---- the applications

    /** Writes if it is time, and checks the rule Honest. */
    void step(SimMachine machine, boolean isPaused) {
        Optional<Group> group = machine.group();
        if (group.isEmpty()) {
            return;
        }
        Client client = clients.compute(
                machine, (same, last) -> last != null && last.group == group.get() ? last : new Client(group.get()));
        long now = clock.nowNanos();
        // Nobody can read the status of a paused process.
        if (isPaused || reportsProblem(client.group)) {
            client.conditionNanos = now;
        }
        checkHonest(machine, client, now);
        if (isWriting && !isPaused && now >= client.nextWriteNanos) {
            client.nextWriteNanos = now + writeGapNanos;
            machine.execute(() -> write(machine, client));
        }
    }

    /** This operator trusts its disks, so it ignores the warning of overwritten entries. */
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

    /** A container that has started without a model has no service for that model, so its clients are refused. */
    private static <T> T model(Group group, Class<T> type) {
        if (!ConsortNode.models(group).containsKey(type)) {
            throw new Outcome.NotExecuted<>(Outcome.Reason.NOT_A_MEMBER, "there is no " + type.getName()).exception();
        }
        return group.get(type);
    }

    /** The writes in a node's models; empty while it lacks one of them. */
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

    /** Whether all requests at these machines have their outcomes. */
    boolean isIdle(Collection<SimMachine> machines) {
        return machines.stream()
                .flatMap(machine -> Stream.ofNullable(clients.get(machine)))
                .flatMap(client -> client.unserved.values().stream())
                .allMatch(unserved -> unserved.open == 0);
    }

    // ---- Honest

    /** The group has healed. Earlier refusals say nothing about the next ones. */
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

    // ---- Kept

    /** Notes what a member has now. */
    void observe(SimMachine machine) {
        machine.group()
                .filter(group -> group.state() == Group.State.ACTIVE || group.state() == Group.State.BLOCKED)
                .flatMap(OperatorRules::read)
                .ifPresent(held.computeIfAbsent(machine, same -> new TreeSet<>())::addAll);
    }

    /** The process has ended. */
    void forget(SimMachine machine) {
        held.remove(machine);
    }

    /** Until the next {@link #checkKept}, only the writes that some process still has are required. */
    void excuseLosses() {
        promises = false;
        promised.clear();
    }

    /** The writes that a backup which begins now must have. */
    Set<String> promised() {
        return Set.copyOf(promised);
    }

    /** The group starts again with these writes. */
    void restored(Set<String> names) {
        excuseLosses();
        promised.addAll(names);
    }

    /** Checks the members of a group that has healed and is idle. From then on, all that they serve is promised. */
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
            member.group().orElseThrow().status().rescueFiles().forEach(file -> required.removeAll(rescued(file)));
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
