package org.consort.collectives.machine;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consort.MemberId;
import org.consort.RejectedException;
import org.consort.View;
import org.consort.collectives.CollectiveError;
import org.consort.collectives.Collectives;
import org.consort.collectives.FailureMode;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of one communicator. This class decides which member has which rank, and whether an operation
 * completes or fails. Each decision is made at a position of the log, so it is the same at all members. Runs on the
 * group's thread.
 */
final class CommunicatorState {

    private enum Phase {
        /** The communicator is waiting for enough members to join. */
        JOINING,
        /** The communicator is waiting for every member to call the next operation. */
        CALLING,
        /** The members exchange the data of a large operation. */
        TRANSFERRING,
        /** An operation has failed. Waits until each member has asked to recover. */
        RECOVERING
    }

    /** Passes the communicator's replicated decisions on to the participants at this node. */
    interface Events {

        /**
         * Passes the event to the participant with this communicator name and token. Does nothing unless {@code member}
         * is the local member.
         */
        void notifyMember(MemberId member, String name, long token, Consumer<Participant> event);
    }

    /** A member that has joined the communicator. */
    private static final class Process {
        final MemberId member;
        final long token;

        @Nullable
        Contribution call;

        /**
         * True if the member has received its result (in the phase {@code TRANSFERRING}) or has asked to recover (in
         * the phase {@code RECOVERING}).
         */
        boolean isReady;

        /** True until the member has taken part in an operation that completed. */
        boolean isNew = true;

        /** True if the member has waited without a rank while the communicator was running. */
        boolean isSpare;

        Process(MemberId member, long token) {
            this.member = member;
            this.token = token;
        }
    }

    // What follows a member in a snapshot.
    private static final int NO_CALL = 0;
    private static final int CALL = 1;
    private static final int MEDIUM_CALL = 2;

    private final String name;
    private final int size;
    private final FailureMode mode;
    private final Events events;

    /** The members that have a rank, keyed by rank. The ranks of lost members are absent. */
    private final TreeMap<Integer, Process> ranks = new TreeMap<>();

    /** Members without a rank, in the order in which they joined. */
    private final List<Process> waiting = new ArrayList<>();

    private Phase phase = Phase.JOINING;
    private long completed;

    CommunicatorState(String name, int size, FailureMode mode, Events events) {
        this.name = name;
        this.size = size;
        this.mode = mode;
        this.events = events;
    }

    boolean isEmpty() {
        return ranks.isEmpty() && waiting.isEmpty();
    }

    /** Returns the token with which the member joined, or empty if it has not joined. */
    Optional<Long> tokenOf(MemberId member) {
        return all().filter(process -> process.member.equals(member))
                .map(process -> process.token)
                .findFirst();
    }

    private Stream<Process> all() {
        return Stream.concat(ranks.values().stream(), waiting.stream());
    }

    // ---- commands and view changes; the caller invokes advance() after each of them

    void join(MemberId member, long token, CommunicatorState wanted) {
        Process process = new Process(member, token);
        if (wanted.size != size || wanted.mode != mode) {
            reject(
                    process,
                    CollectiveError.MISMATCH,
                    "it has size " + size + " and mode " + mode + ": pass the same arguments at all members");
        } else if (tokenOf(member).isEmpty()) {
            waiting.add(process);
        }
    }

    /**
     * Applies a command other than {@code JOIN}.
     *
     * @throws MalformedException if the command is malformed; the state is then unchanged
     */
    void apply(MemberId member, Command command) {
        Predicate<Process> isSender = process -> process.member.equals(member) && process.token == command.token();
        if (command.type() == Command.Type.LEAVE) {
            remove(isSender, "has closed it");
            return;
        }
        ByteReader body = ByteReader.of(command.body());
        ranks.values().stream().filter(isSender).findFirst().ifPresent(sender -> {
            switch (command.type()) {
                case CALL -> called(sender, Contribution.read(body, false));
                case MEDIUM_CALL -> called(sender, Contribution.read(body, true));
                case RECEIVED -> sender.isReady |= phase == Phase.TRANSFERRING;
                case RECOVER -> sender.isReady |= phase == Phase.RECOVERING;
                case REVOKE -> fail(CollectiveError.REVOKED, member.name() + " has revoked it: " + body.getText());
                case JOIN, LEAVE ->
                    throw new IllegalArgumentException(command.type().name());
            }
        });
    }

    private void called(Process sender, Contribution call) {
        if (phase != Phase.CALLING) {
            return;
        }
        Optional<Process> other = ranks.values().stream()
                .filter(process -> process.call != null && !process.call.agreesWith(call))
                .findFirst();
        if (other.isPresent()) {
            fail(
                    CollectiveError.MISMATCH,
                    sender.member.name() + " has called " + call + ", but "
                            + other.get().member.name() + " has called " + other.get().call);
        } else {
            sender.call = call;
        }
    }

    void viewChanged(View view) {
        remove(process -> !view.contains(process.member), "has left the view");
    }

    private void remove(Predicate<Process> isLost, String what) {
        waiting.removeIf(isLost);
        List<String> lost = new ArrayList<>();
        ranks.forEach((rank, process) -> {
            if (isLost.test(process)) {
                lost.add("rank " + rank + " (" + process.member.name() + ") " + what);
            }
        });
        if (ranks.values().removeIf(isLost)) {
            fail(CollectiveError.MEMBER_FAILED, String.join("; ", lost));
        }
    }

    private void fail(CollectiveError error, String why) {
        if (phase == Phase.RECOVERING) {
            return;
        }
        String detail =
                "operation " + (completed + 1) + " of communicator '" + name + "' has failed at all members: " + why;
        notifyRanks(participant -> participant.failed(error, detail));
        enter(Phase.RECOVERING);
        if (mode == FailureMode.ABORT) {
            ranks.clear();
        }
    }

    // ---- decisions

    /** Moves the communicator to its next phase or operation if it is no longer waiting for any member. */
    void advance(View view, long index) {
        if (ranks.isEmpty()) {
            phase = Phase.JOINING;
            waiting.stream()
                    .filter(process -> process.isSpare)
                    .forEach(process ->
                            reject(process, CollectiveError.ENDED, "it has ended without needing this spare"));
            waiting.removeIf(process -> process.isSpare);
        }
        if (phase == Phase.JOINING && waiting.size() >= size) {
            waiting.subList(0, size).sort(Comparator.comparingInt(process -> view.rankOf(process.member)));
            start(index);
        } else if (phase != Phase.JOINING && missing().isEmpty()) {
            if (phase != Phase.RECOVERING) {
                finishRound();
            } else if (mode != FailureMode.REBUILD || ranks.size() + waiting.size() >= size) {
                start(index);
            }
        }
        boolean isRunning = phase == Phase.CALLING || phase == Phase.TRANSFERRING;
        if (isRunning && mode == FailureMode.REBUILD) {
            waiting.forEach(process -> process.isSpare = true);
        } else if (isRunning) {
            waiting.forEach(process -> reject(
                    process,
                    CollectiveError.ALREADY_STARTED,
                    "it runs without this member: use another name, or the mode REBUILD to wait as a spare"));
            waiting.clear();
        }
    }

    /** Returns the members that the current phase is still waiting for. */
    private List<Process> missing() {
        return ranks.values().stream()
                .filter(process -> phase == Phase.CALLING ? process.call == null : !process.isReady)
                .toList();
    }

    private void start(long index) {
        if (phase == Phase.JOINING || mode == FailureMode.REBUILD) {
            IntStream.range(0, size).forEach(rank -> ranks.computeIfAbsent(rank, free -> waiting.remove(0)));
        } else if (mode == FailureMode.SHRINK) {
            List<Process> remaining = List.copyOf(ranks.values());
            ranks.clear();
            remaining.forEach(process -> ranks.put(ranks.size(), process));
        }
        Map<Integer, MemberId> members = new TreeMap<>();
        ranks.forEach((rank, process) -> members.put(rank, process.member));
        Set<Integer> newRanks = new TreeSet<>(ranks.keySet());
        newRanks.removeIf(rank -> !requireNonNull(ranks.get(rank)).isNew);
        Ranks assigned = new Ranks(
                index,
                mode == FailureMode.SHRINK ? ranks.size() : size,
                Collections.unmodifiableMap(members),
                Collections.unmodifiableSet(newRanks));
        completed = 0;
        enter(Phase.CALLING);
        notifyRanks(participant -> participant.started(assigned));
    }

    private void finishRound() {
        Map<Integer, Contribution> calls = new TreeMap<>();
        if (phase == Phase.CALLING) {
            ranks.forEach((rank, process) -> calls.put(rank, requireNonNull(process.call)));
            notifyRanks(participant -> participant.allCalled(calls));
        }
        if (calls.values().stream().allMatch(Contribution::isInline)) {
            completed++;
            ranks.values().forEach(process -> process.isNew = false);
            enter(Phase.CALLING);
            notifyRanks(Participant::completed);
        } else {
            enter(Phase.TRANSFERRING);
        }
    }

    private void enter(Phase next) {
        phase = next;
        ranks.values().forEach(process -> {
            process.call = null;
            process.isReady = false;
        });
    }

    private void notifyRanks(Consumer<Participant> event) {
        ranks.values().forEach(process -> events.notifyMember(process.member, name, process.token, event));
    }

    private void reject(Process process, CollectiveError error, String why) {
        events.notifyMember(
                process.member,
                name,
                process.token,
                participant -> participant.end(
                        new RejectedException(error, "can't join communicator '" + name + "', since " + why)));
    }

    /** Returns a description of what the communicator is waiting for. */
    String status() {
        List<String> names =
                missing().stream().map(process -> process.member.name()).toList();
        int vacant = size - ranks.size() - waiting.size();
        return switch (phase) {
            case JOINING -> "waits for " + vacant + " more of " + size + " members to join";
            case CALLING -> "waits for " + names + " to call operation " + (completed + 1);
            case TRANSFERRING -> "waits for " + names + " to receive the data of operation " + (completed + 1);
            case RECOVERING ->
                names.isEmpty()
                        ? "waits for " + vacant + " more of " + size + " members to join"
                        : "waits for " + names + " to call recover()";
        };
    }

    // ---- snapshots

    void write(ByteWriter out) {
        out.putInt(size).putByte(mode.ordinal()).putByte(phase.ordinal()).putLong(completed);
        out.putList(ranks.entrySet(), (to, entry) -> write(to.putInt(entry.getKey()), entry.getValue()));
        out.putList(waiting, CommunicatorState::write);
    }

    private static void write(ByteWriter out, Process process) {
        out.putId(process.member)
                .putLong(process.token)
                .putFlag(process.isReady)
                .putFlag(process.isNew)
                .putFlag(process.isSpare)
                .putByte(process.call == null ? NO_CALL : process.call.isMedium() ? MEDIUM_CALL : CALL);
        if (process.call != null) {
            process.call.write(out);
        }
    }

    /**
     * Creates an empty communicator from its size and failure mode, which are the first fields of both a {@code JOIN}
     * command and a snapshot.
     */
    static CommunicatorState create(String name, ByteReader in, Events events) {
        return new CommunicatorState(
                name, in.getInt(1, Collectives.SIZE_LIMIT), Operation.constant(FailureMode.values(), in), events);
    }

    static CommunicatorState read(String name, ByteReader in, Events events) {
        CommunicatorState state = create(name, in, events);
        state.phase = Operation.constant(Phase.values(), in);
        state.completed = in.getCounter();
        in.getList(state.size, entry -> Map.entry(entry.getInt(0, state.size - 1), readProcess(entry)))
                .forEach(entry -> state.ranks.put(entry.getKey(), entry.getValue()));
        state.waiting.addAll(in.getList(Integer.MAX_VALUE, CommunicatorState::readProcess));
        return state;
    }

    private static Process readProcess(ByteReader in) {
        Process process = new Process(in.getId(), in.getLong());
        process.isReady = in.getFlag();
        process.isNew = in.getFlag();
        process.isSpare = in.getFlag();
        int call = in.getByte();
        in.check(call <= MEDIUM_CALL, "an unknown kind of call");
        process.call = call == NO_CALL ? null : Contribution.read(in, call == MEDIUM_CALL);
        return process;
    }
}
