package org.consort.control.machine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.control.ChangeExecution;
import org.consort.control.CommitRule;
import org.consort.control.Decision;
import org.consort.control.Result;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * A change that is in the log but not yet decided. Snapshots contain its replicated fields; the other fields are local
 * to this member.
 */
final class PendingChange {

    private final Receipt receipt;
    private final MemberId origin;
    private final ByteBuffer entry;
    private final ChangeProposal proposal;
    private final List<TargetState> targets;
    private final Set<Integer> ordinals = new HashSet<>();

    /** The caller that waits for the decision at this member. */
    private Optional<CompletableFuture<Outcome<Decision>>> caller = Optional.empty();

    /** The handler that this member asked to prepare the change. */
    private Optional<RegisteredHandler> preparer = Optional.empty();

    private boolean judged;

    /**
     * Creates a pending change. The caller must pass a private copy of the log entry, without the leading byte that
     * holds the entry's kind.
     */
    PendingChange(Receipt receipt, MemberId origin, ByteBuffer entry, List<TargetState> targets) {
        this.receipt = receipt;
        this.origin = origin;
        this.entry = entry;
        this.proposal = ChangeProposal.read(ByteReader.of(entry));
        this.targets = List.copyOf(targets);
        for (TargetState target : targets) {
            ordinals.add(target.ordinal());
        }
        ordinals.remove(TargetState.ABSENT);
    }

    long index() {
        return receipt.index();
    }

    Receipt receipt() {
        return receipt;
    }

    MemberId origin() {
        return origin;
    }

    ChangeProposal proposal() {
        return proposal;
    }

    List<TargetState> targets() {
        return targets;
    }

    /** Returns the change as it is encoded in its log entry. */
    ByteBuffer entry() {
        return entry.duplicate();
    }

    ChangeExecution execution() {
        return new ChangeExecution(proposal.type(), proposal.argument(), receipt, origin);
    }

    boolean sharesTargetWith(PendingChange other) {
        return !Collections.disjoint(ordinals, other.ordinals);
    }

    Optional<TargetState> openTargetOf(MemberId member) {
        for (TargetState target : targets) {
            if (target.ordinal() != TargetState.ABSENT
                    && target.isOpen()
                    && target.member().equals(member)) {
                return Optional.of(target);
            }
        }
        return Optional.empty();
    }

    boolean isComplete() {
        return targets.stream().noneMatch(TargetState::isOpen);
    }

    List<Result> results() {
        List<Result> results = new ArrayList<>(targets.size());
        targets.forEach(target -> results.add(target.result()));
        return proposal.deterministic() ? DecisionArithmetic.markDiverged(results) : results;
    }

    Optional<Boolean> verdict() {
        return DecisionArithmetic.verdict(proposal.rule(), proposal.deterministic(), results());
    }

    /**
     * Returns true if a registered decision function must decide this change, and every target has answered or been
     * lost.
     */
    boolean awaitsJudgement() {
        return proposal.rule() instanceof CommitRule.Named && isComplete();
    }

    /** Records that this member is evaluating the decision function. Returns true only on the first call. */
    boolean takeJudgement() {
        boolean first = !judged;
        judged = true;
        return first;
    }

    Optional<CompletableFuture<Outcome<Decision>>> caller() {
        return caller;
    }

    void caller(CompletableFuture<Outcome<Decision>> waiting) {
        caller = Optional.of(waiting);
    }

    Optional<RegisteredHandler> preparer() {
        return preparer;
    }

    void preparer(RegisteredHandler handler) {
        preparer = Optional.of(handler);
    }

    void write(ByteWriter out) {
        out.putLong(receipt.epoch()).putLong(receipt.index());
        out.putId(origin);
        out.putBytes(entry()).putInt(targets.size());
        targets.forEach(target -> target.write(out));
    }

    static PendingChange read(ByteReader in) {
        Receipt receipt = new Receipt(in.getLong(), in.getLong());
        MemberId origin = in.getId();
        ByteBuffer entry = ByteBuffer.wrap(in.getBytes(Limits.ENTRY_BYTES));
        return new PendingChange(receipt, origin, entry, in.getList(Limits.TARGETS, TargetState::read));
    }
}
