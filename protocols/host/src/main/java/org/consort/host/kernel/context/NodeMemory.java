package org.consort.host.kernel.context;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.Member;
import org.consort.Statistics;
import org.consort.View;
import org.consort.VoterId;
import org.consort.host.base.wire.MemberReport.Capacity;
import org.consort.spi.MemoryShare;
import org.consort.spi.model.MemoryBudget;

/**
 * Divides a node's heap among its groups. For buffers, each group gets an equal part. The share for state goes to
 * whichever model uses it first. Every member holds what one member submits, so a group is limited by its smallest
 * member.
 *
 * <p>Thread-safe. Each change computes the limits again, so that reading one needs no lock.
 */
public final class NodeMemory {

    /**
     * The member property with the maximum heap in bytes. The others rely on it until the member's first report
     * arrives.
     */
    public static final String HEAP_PROPERTY = "consort.heap";

    /** Such a message takes no more memory than the window that each sender has anyway. */
    private static final long MIN_MESSAGE_BYTES = 1 << 20;

    /** Smaller changes of a state are not worth the lock. */
    private static final long PRECISION_BYTES = 64 << 10;

    private static final String FULL = "the store is at least 90 %% full, and the heap of %s limits it."
            + " Delete data, or raise -Xmx on that node and on all nodes with the same heap size";

    private static final String TOO_SMALL =
            "the joiner's heap is too small for the group's state: raise -Xmx to what the members have, and start the node again";

    private final long heapBytes;
    private final List<GroupMemory> groups = new ArrayList<>();
    private final AtomicLong allSnapshotBytes = new AtomicLong();
    private volatile long snapshotLimitBytes;

    public NodeMemory(long heapBytes) {
        this.heapBytes = heapBytes;
    }

    /** Adds a group, until it is closed. */
    public synchronized GroupMemory open() {
        GroupMemory group = new GroupMemory();
        groups.add(group);
        divide();
        return group;
    }

    private synchronized void change(Runnable change) {
        change.run();
        divide();
    }

    private void divide() {
        long free = MemoryShare.STATE.of(heapBytes);
        long unused = free;
        for (GroupMemory group : groups) {
            free -= group.stateBytes();
            unused -= group.usedBytes();
        }
        snapshotLimitBytes = Math.max(0, unused) + MemoryShare.SNAPSHOTS.of(heapBytes);
        for (GroupMemory group : groups) {
            group.assign(new Capacity(heapBytes / groups.size(), Math.max(0, free + group.stateBytes())));
        }
    }

    private static boolean isNearlyFull(long usedBytes, long limitBytes) {
        return usedBytes >= limitBytes / 10 * 9;
    }

    private long heapOf(Member member) {
        String heap = member.properties().getOrDefault(HEAP_PROPERTY, "");
        return heap.matches("[0-9]{1,18}") ? Long.parseLong(heap) : heapBytes;
    }

    private static Capacity ofHeap(long bytes) {
        return new Capacity(bytes, MemoryShare.STATE.of(bytes));
    }

    /** One group's part of the budget, across the incarnations of its member. */
    public final class GroupMemory {
        private final Map<Integer, ModelMemory> models = new HashMap<>();
        private final Map<String, Capacity> others = new HashMap<>();
        private final AtomicLong snapshotBytes = new AtomicLong();
        private List<Member> members = List.of();
        private volatile Capacity own = ofHeap(heapBytes);
        private volatile Capacity smallest = own;
        private volatile long messageBytes;
        private volatile long outgoingBytes;
        private volatile String warning = "";

        private GroupMemory() {}

        /** This node's memory capacity for the group. */
        public Capacity own() {
            return own;
        }

        /** See {@link MemoryBudget#groupBytes}. */
        public long bytes() {
            return smallest.groupBytes();
        }

        /** The largest message that all members can send at once. A receiver holds one incomplete message of each. */
        public long messageBytes() {
            return messageBytes;
        }

        /**
         * How much this member may have in flight in large messages. Less in large groups, because it all arrives at
         * every member.
         */
        public long outgoingBytes() {
            return outgoingBytes;
        }

        /** Whether this group's open snapshots have no room for more overwritten state. */
        public boolean areSnapshotsFull() {
            return snapshotBytes.get() > 0 && allSnapshotBytes.get() > snapshotLimitBytes;
        }

        /** Names the node that limits a full or nearly full store; empty if there is room. */
        public String warning() {
            return warning;
        }

        /** Present if a joiner would lower the limit for the state so far that the store is nearly full. */
        public Optional<String> refusal(Member joiner) {
            long limitBytes = MemoryShare.STATE.of(heapOf(joiner));
            // With the same -Xmx, the serial collector reports 3 % less than G1.
            return limitBytes < smallest.stateBytes() / 20 * 19 && isNearlyFull(usedBytes(), limitBytes)
                    ? Optional.of(TOO_SMALL)
                    : Optional.empty();
        }

        /**
         * The budget of the model in this slot.
         *
         * @param hasOwnLimit whether a setting limits its state. That state then takes nothing from the share of the
         *     others
         */
        public MemoryBudget model(int slot, boolean hasOwnLimit) {
            synchronized (NodeMemory.this) {
                ModelMemory model = models.computeIfAbsent(slot, unused -> new ModelMemory(this));
                model.hasOwnLimit = hasOwnLimit;
                divide();
                return model;
            }
        }

        /**
         * Follows the group's members. A voter that is away still counts, because it has to hold the state when it
         * returns.
         */
        public void follow(View view, Collection<VoterId> voters) {
            changeOthers(() -> {
                others.keySet()
                        .removeIf(name -> view.member(name).isEmpty()
                                && voters.stream()
                                        .noneMatch(voter -> voter.name().equals(name)));
                for (Member member : view.members()) {
                    if (!members.contains(member)) {
                        others.put(member.name(), ofHeap(heapOf(member)));
                    }
                }
                members = view.members();
            });
        }

        /** A member has reported its memory capacity. */
        public void reported(String member, Capacity capacity) {
            changeOthers(() -> others.replace(member, capacity));
        }

        /**
         * The other members limit only this group. They report every second, so this must not take longer with more
         * groups.
         */
        private void changeOthers(Runnable change) {
            synchronized (NodeMemory.this) {
                change.run();
                assign(own);
            }
        }

        /** Returns the group's memory to the other groups. */
        public void close() {
            change(() -> groups.remove(this));
        }

        /** The size of the group's state, as its models report it. */
        public long usedBytes() {
            synchronized (NodeMemory.this) {
                return models.values().stream()
                        .mapToLong(model -> model.usedBytes)
                        .sum();
            }
        }

        void describe(Statistics.Builder into) {
            synchronized (NodeMemory.this) {
                into.put("budget.bytes", bytes());
                into.put("budget.message.bytes", messageBytes);
                into.put("budget.state.bytes", smallest.stateBytes());
                into.put("budget.state.used.bytes", stateBytes());
            }
        }

        /** What counts towards the share for state. */
        private long stateBytes() {
            long sum = 0;
            for (ModelMemory model : models.values()) {
                sum += model.countedBytes();
            }
            return sum;
        }

        private void assign(Capacity here) {
            Capacity least = here;
            String limiting = "this node";
            for (Map.Entry<String, Capacity> other : others.entrySet()) {
                limiting = other.getValue().stateBytes() < least.stateBytes() ? "node " + other.getKey() : limiting;
                least = least.min(other.getValue());
            }
            warning = isNearlyFull(stateBytes(), least.stateBytes()) ? FULL.formatted(limiting) : "";
            own = here;
            smallest = least;
            outgoingBytes = MemoryShare.OUTGOING.of(least.groupBytes()) * 3 / Math.max(3, members.size());
            messageBytes = Math.max(
                    MIN_MESSAGE_BYTES, MemoryShare.INCOMING.of(least.groupBytes()) / Math.max(2, members.size()));
            long free = least.stateBytes() - stateBytes();
            for (ModelMemory model : models.values()) {
                model.limitBytes = Math.max(0, free + model.countedBytes());
            }
        }
    }

    private final class ModelMemory implements MemoryBudget {
        private final GroupMemory group;
        private volatile long usedBytes;
        private volatile long limitBytes;
        private boolean hasOwnLimit;

        ModelMemory(GroupMemory group) {
            this.group = group;
        }

        long countedBytes() {
            return hasOwnLimit ? 0 : usedBytes;
        }

        @Override
        public long heapBytes() {
            return heapBytes;
        }

        @Override
        public long groupBytes() {
            return group.bytes();
        }

        @Override
        public long stateLimitBytes() {
            return limitBytes;
        }

        @Override
        public void reportSnapshot(long moreBytes) {
            group.snapshotBytes.addAndGet(moreBytes);
            allSnapshotBytes.addAndGet(moreBytes);
        }

        @Override
        public void reportState(long bytes) {
            if (Math.abs(bytes - usedBytes) >= PRECISION_BYTES) {
                change(() -> usedBytes = bytes);
            }
        }
    }
}
