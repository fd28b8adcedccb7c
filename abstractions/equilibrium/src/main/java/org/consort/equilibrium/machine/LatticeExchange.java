package org.consort.equilibrium.machine;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.consort.MemberId;
import org.consort.View;
import org.consort.equilibrium.AgreementError;
import org.consort.equilibrium.AgreementStatus;
import org.consort.equilibrium.MaxMap;
import org.consort.models.DeclinedException;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * Implements lattice agreement. The value that a member holds only grows. A value is <em>learned</em>, and shown to
 * users, when every member of the view has reported that it holds exactly this value. Because every member has held
 * each learned value at some time, any two learned values are ordered: one contains the other.
 *
 * <p>New proposals wait until the value in progress is learned. The members therefore converge eventually, however many
 * proposals there are.
 */
final class LatticeExchange implements GossipExchange {

    private final MemberId self;
    private final AgreementMemory.Account memory;
    private final Set<MemberId> others = new TreeSet<>();
    private final Set<MemberId> agreeing = new TreeSet<>();
    private LatticeElement ownProposals = LatticeElement.NONE;
    private LatticeElement waiting = LatticeElement.NONE;
    private LatticeElement learned = LatticeElement.NONE;
    private volatile LatticeElement held = LatticeElement.NONE;
    private boolean hasGrown;

    LatticeExchange(MemberId self, AgreementMemory.Account memory) {
        this.self = self;
        this.memory = memory;
    }

    @Override
    public void enter(View view) {
        others.clear();
        view.members().stream().map(org.consort.Member::id).forEach(others::add);
        others.remove(self);
        agreeing.retainAll(others);
        learn();
    }

    @Override
    public boolean propose(Object value) {
        LatticeElement all = waiting.join(LatticeElement.of(value, self.name()));
        ownProposals = ownProposals.join(all);
        boolean isNew = !held.contains(all);
        if (isNew) {
            waiting = all;
            move();
        }
        return isNew;
    }

    @Override
    public boolean receive(MemberId from, boolean asks, ByteReader in) {
        LatticeElement received = readValue(in);
        boolean grows = grow(held.join(received));
        boolean isNew = received.equals(held) && agreeing.add(from);
        learn();
        return grows || isNew;
    }

    @Override
    public LatticeElement readValue(ByteReader in) {
        return held.readSimilar(in);
    }

    private boolean grow(LatticeElement next) {
        if (next.equals(held)) {
            return false;
        }
        held = next;
        hasGrown = true;
        agreeing.clear();
        return true;
    }

    private void learn() {
        if (agreeing.containsAll(others)) {
            learned = held;
        }
    }

    @Override
    public void account() {
        memory.update(held.heapBytes(), learned.heapBytes());
    }

    @Override
    public void close() {
        memory.close();
    }

    private boolean isLearned() {
        return learned.equals(held);
    }

    @Override
    public boolean move() {
        if (!isLearned()) {
            return false;
        }
        boolean grows = grow(held.join(waiting));
        waiting = LatticeElement.NONE;
        learn();
        return grows;
    }

    @Override
    public boolean hasGrown() {
        return hasGrown;
    }

    @Override
    public void writeMessage(ByteWriter out) {
        hasGrown = false;
        held.write(out);
    }

    @Override
    public Optional<HeldValue> convergedValue() {
        return isLearned() && agreeing.containsAll(others) && held.contains(waiting) && !held.isEmpty()
                ? Optional.of(held)
                : Optional.empty();
    }

    @Override
    public boolean isEmpty() {
        return held.isEmpty() && waiting.isEmpty();
    }

    @Override
    public void settled(HeldValue heldValue) {
        grow(held.join((LatticeElement) heldValue));
        learned = learned.join((LatticeElement) heldValue);
    }

    @Override
    public Optional<AgreementStatus<?>> status() {
        if (learned.isEmpty()) {
            return Optional.empty();
        }
        int onTheirWay = held.join(waiting).beyond(learned);
        return Optional.of(new AgreementStatus<>(
                learned.value(new MaxMap()),
                onTheirWay,
                learned.contributors(),
                learned.digest().first(),
                Optional.empty()));
    }

    @Override
    public String failureReason() {
        return "";
    }

    @Override
    public void check(Object value) {
        LatticeElement now = held;
        List<String> newNames = now.newNames(value);
        int size = now.sizeBytesWith(newNames);
        if (size > MaxMap.MAX_VALUE_BYTES) {
            throw new DeclinedException(
                    AgreementError.TOO_LARGE,
                    "this proposal would increase the value to " + size + " bytes; the limit is "
                            + MaxMap.MAX_VALUE_BYTES
                            + ": open a new agreement with only the entries that you still need");
        }
        memory.reserve(now.heapBytesWith(newNames));
    }

    @Override
    public boolean hasProposed() {
        return !ownProposals.isEmpty();
    }

    @Override
    public Consumer<ByteWriter> save() {
        LatticeElement shown = learned;
        LatticeElement all = held.join(waiting);
        LatticeElement own = ownProposals;
        return out -> {
            shown.write(out);
            all.write(out);
            out.putByte(own.isEmpty() ? 0 : 1);
            if (!own.isEmpty()) {
                own.write(out.putId(self));
            }
        };
    }

    @Override
    public void restore(ByteReader in) {
        learned = LatticeElement.read(in);
        held = LatticeElement.read(in);
        if (in.getFlag()) {
            MemberId owner = in.getId();
            LatticeElement proposed = LatticeElement.read(in);
            ownProposals = owner.equals(self) ? proposed : LatticeElement.NONE;
        }
        if (!held.contains(learned)) {
            throw new MalformedException("the learned value is not contained in the held one");
        }
    }
}
