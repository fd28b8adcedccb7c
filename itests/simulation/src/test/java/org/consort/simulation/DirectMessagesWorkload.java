package org.consort.simulation;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consort.DirectMessage;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.View;
import org.consort.testkit.sim.Application;
import org.consort.testkit.sim.SeededRandom;

/**
 * Each process sends messages and requests to random members. The workload checks what the receivers get, and that each
 * reported outcome matches what really happened.
 */
final class DirectMessagesWorkload implements Application {

    private static final Duration TIMEOUT = Duration.ofMillis(700);
    private static final int CALLS = 400;

    /** The kind of call, which determines how the receiver responds. */
    private enum Kind {
        MESSAGE,
        REJECTED_MESSAGE,
        REPLY,
        LATE_REPLY,
        NO_REPLY
    }

    private record Pair(MemberId from, MemberId to) {}

    private static final class Call {
        final Process caller;
        final Pair pair;
        final Kind kind;
        int number;
        boolean isDelivered;
        Optional<Outcome<?>> outcome = Optional.empty();

        Call(Process caller, Pair pair, Kind kind) {
            this.caller = caller;
            this.pair = pair;
            this.kind = kind;
        }

        @Override
        public String toString() {
            return kind + " " + number + " of " + pair + ", delivered " + isDelivered + ", " + outcome;
        }
    }

    private final SeededRandom random;
    private final List<Call> calls = new ArrayList<>();
    private final Map<Pair, Integer> accepted = new HashMap<>();
    private final Map<Pair, Integer> delivered = new HashMap<>();
    private final List<String> violations = new ArrayList<>();

    DirectMessagesWorkload(long seed) {
        random = new SeededRandom(seed * 29);
    }

    @Override
    public void started(Process process) {
        Set<MemberId> view = new HashSet<>();
        process.group().listen(new GroupListener() {
            @Override
            public boolean wantsMessages() {
                return false;
            }

            @Override
            public void onView(View next) {
                view.clear();
                next.members().forEach(member -> view.add(member.id()));
            }
        });
        process.group().registerReceiver(message -> {
            check(view.contains(message.sender()), () -> "SenderInView: " + message + " in " + view);
            receive(process, message);
        });
        callLater(process, CALLS);
    }

    private void callLater(Process process, int left) {
        process.after(random.between(0, 12), () -> {
            if (process.group().state() == Group.State.ACTIVE || process.group().state() == Group.State.BLOCKED) {
                call(process);
            }
            if (left > 0) {
                callLater(process, left - 1);
            }
        });
    }

    private void call(Process process) {
        Group group = process.group();
        MemberId to = random.pick(group.view().members()).id();
        Call call = new Call(process, new Pair(group.self(), to), random.pick(List.of(Kind.values())));
        ByteBuffer payload = payload(calls.size(), random.chance(0.003) ? 300_000 : 100);
        calls.add(call);
        CompletableFuture<?> future = call.kind == Kind.MESSAGE || call.kind == Kind.REJECTED_MESSAGE
                ? group.to(to).send(payload)
                : group.to(to).ask(payload, TIMEOUT);
        if (!future.isDone()) {
            call.number = accepted.merge(call.pair, 1, Integer::sum);
        }
        Outcome.of(future).thenAccept(outcome -> {
            call.outcome = Optional.of(outcome);
            if (outcome instanceof Outcome.Done<?> done && done.value() != null) {
                check(payload.equals(done.value()), () -> "Integrity: the reply to " + call);
            }
        });
    }

    private static ByteBuffer payload(int index, int bytes) {
        ByteBuffer payload = ByteBuffer.allocate(bytes);
        for (int i = 0; payload.hasRemaining(); i++) {
            payload.putInt(index + 7919 * i);
        }
        return payload.flip();
    }

    private void receive(Process process, DirectMessage message) {
        int index = message.payload().getInt();
        Call call = calls.get(index);
        int position = delivered.merge(call.pair, 1, Integer::sum);
        call.isDelivered = true;
        check(position == call.number, () -> "Fifo: " + call + " arrived at position " + position);
        check(
                message.sender().equals(call.pair.from())
                        && process.name().equals(call.pair.to().name())
                        && message.payload()
                                .equals(payload(index, message.payload().remaining())),
                () -> "Integrity: " + call + " arrived as " + message);
        switch (call.kind) {
            case REJECTED_MESSAGE -> message.reject("no");
            case REPLY -> message.reply(message.payload());
            case LATE_REPLY -> process.after(random.between(0, 50), () -> message.reply(message.payload()));
            case MESSAGE, NO_REPLY -> {}
        }
    }

    private void check(boolean holds, Supplier<String> violation) {
        if (!holds) {
            violations.add(violation.get());
        }
    }

    @Override
    public boolean isQuiescent() {
        return calls.stream().noneMatch(DirectMessagesWorkload::hangs);
    }

    private static boolean hangs(Call call) {
        return call.outcome.isEmpty() && call.caller.runs();
    }

    /** Returns the first violation. Must be called at the end of the run. */
    Optional<String> violation() {
        for (Call call : calls) {
            check(!hangs(call), () -> "Termination: " + call);
            call.outcome.ifPresent(outcome -> check(isTrue(outcome, call), () -> "OutcomeTruth: " + call));
        }
        return violations.stream().findFirst();
    }

    private static boolean isTrue(Outcome<?> outcome, Call call) {
        if (outcome instanceof Outcome.Done) {
            return call.isDelivered && call.kind != Kind.REJECTED_MESSAGE && call.kind != Kind.NO_REPLY;
        } else if (outcome instanceof Outcome.Rejected) {
            return call.isDelivered && call.kind == Kind.REJECTED_MESSAGE;
        }
        return outcome instanceof Outcome.Unknown || !call.isDelivered;
    }

    /** Adds the number of outcomes of each class to the map. */
    void count(Map<String, Integer> outcomes) {
        calls.forEach(call -> call.outcome.ifPresent(
                outcome -> outcomes.merge(outcome.getClass().getSimpleName(), 1, Integer::sum)));
    }
}
