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
 * Divides a node's heap among its groups, and derives their memory limits. For buffers, each group gets an equal part.
 * The share for replicated state is common to all models, first come, first served. Every member has to hold whatever
 * any member submits, so a group's limits are those of its smallest member.
 *
 * <p>Thread-safe. Each change recomputes the limits, so that reading a limit needs no lock.
 */
public final class NodeMemory {

    /**
     * The name of the member property that holds the maximum heap in bytes. The other members rely on it until the
     * member's first report arrives.
     */
    public static final String HEAP_PROPERTY = "consort.heap";

    /**
     * The lower bound for the message size limit. A message of this size takes no more memory than the window that each
     * sender has anyway.
     */
    private static final long MIN_MESSAGE_BYTES = 1 << 20;

    /** Changes of a state's size below this amount are ignored, because they are not worth taking the lock. */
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

    /** Adds a group, and returns its part of the budget. The group counts until that part is closed. */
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

        /** Returns this node's memory capacity for the group. */
        public Capacity own() {
            return own;
        }

        /** See {@link MemoryBudget#groupBytes}. */
        public long bytes() {
            return smallest.groupBytes();
        }

        /**
         * Returns the size of the largest message that all members could send at the same time. A receiver holds one
         * incomplete message from each member.
         */
        public long messageBytes() {
            return messageBytes;
        }

        /**
         * Returns how many bytes of large messages this member may have in flight. The limit is lower in large groups,
         * because every member receives the messages of all members.
         */
        public long outgoingBytes() {
            return outgoingBytes;
        }

        /** Returns how much memory the futures of this member's small submissions may take. */
        public long futuresBytes() {
            return MemoryShare.FUTURES.of(bytes());
        }

        /**
         * Returns true if this group has open snapshots, and there is no memory left for the old state that they have
         * to retain.
         */
        public boolean areSnapshotsFull() {
            return snapshotBytes.get() > 0 && allSnapshotBytes.get() > snapshotLimitBytes;
        }

        /**
         * Returns a warning that names the node whose heap limits a full or nearly full store, or an empty string if
         * there is enough room.
         */
        public String warning() {
            return warning;
        }

        /**
         * Returns the reason for refusing a joiner whose small heap would lower the state limit so far that the store
         * is nearly full, or empty if the joiner is acceptable.
         */
        public Optional<String> refusal(Member joiner) {
            long limitBytes = MemoryShare.STATE.of(heapOf(joiner));
            // A difference of 5 % is tolerated, because with the same -Xmx, the serial collector reports 3 % less heap
            // than G1.
            return limitBytes < smallest.stateBytes() / 20 * 19 && isNearlyFull(usedBytes(), limitBytes)
                    ? Optional.of(TOO_SMALL)
                    : Optional.empty();
        }

        /**
         * Returns the memory budget of the model in the given slot.
         *
         * @param hasOwnLimit whether a setting limits the model's state. That state then does not count towards the
         *     share of the other models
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
         * Updates the set of members whose capacities limit the group. An absent voter still counts, because it has to
         * hold the state when it returns.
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

        /** Records the memory capacity that another member has reported. */
        public void reported(String member, Capacity capacity) {
            changeOthers(() -> others.replace(member, capacity));
        }

        /**
         * Applies a change of the other members' capacities, and recomputes only this group's limits. Members report
         * every second, so the cost must not grow with the number of groups.
         */
        private void changeOthers(Runnable change) {
            synchronized (NodeMemory.this) {
                change.run();
                assign(own);
            }
        }

        /** Removes this group, so that its part of the memory becomes available to the other groups. */
        public void close() {
            change(() -> groups.remove(this));
        }

        /** Returns the size of the group's state, as its models report it. */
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

        /**
         * Returns the size of the state that counts towards the node's share for state. It excludes models that have
         * their own limit.
         */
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
