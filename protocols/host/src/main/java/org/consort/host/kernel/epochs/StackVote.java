package org.consort.host.kernel.epochs;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.host.base.wire.StackEntry;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * The replicated state of the vote on a proposed stack, which only log entries change. There is one proposal at a time.
 * It needs the consent of every member of one view, because these members will run the new stack. After a view change,
 * all members have to answer again.
 */
public final class StackVote {

    /** The outcome of a proposal, as decided by the log. */
    public sealed interface Decision {
        /** Returns the token that identifies the proposal. */
        long token();

        /**
         * The proposal was accepted. The group runs on the new stack after the block or view that contains the
         * decision.
         *
         * @param endpoints the members' new addresses by ordinal; empty if they keep their addresses
         */
        public record Change(long token, ProtocolStack stack, Map<Integer, String> endpoints) implements Decision {

            /**
             * Returns the given view with the members' addresses on the new transport, or unchanged if the transport
             * stays the same.
             */
            public View moved(View view) {
                if (endpoints.isEmpty()) {
                    return view;
                }
                List<Member> members = view.members().stream()
                        .map(m -> new Member(
                                m.ordinal(),
                                m.id(),
                                Map.of(stack.transport(), endpoints.getOrDefault(m.ordinal(), "")),
                                m.properties()))
                        .toList();
                return new View(
                        view.timeline(),
                        view.number(),
                        view.index(),
                        view.policy(),
                        view.quorumOf(),
                        view.nextOrdinal(),
                        members);
            }
        }

        /** The proposal was refused, and the stack does not change. */
        record Refusal(long token, String why) implements Decision {}
    }

    private Optional<StackEntry.Proposal> pending = Optional.empty();
    /** The name of the member that has made the pending proposal. */
    private String origin = "";

    /** The change that all members have agreed to, until it is carried out. */
    private Optional<Decision.Change> decided = Optional.empty();

    private final Set<Integer> agreed = new TreeSet<>();
    private final Map<Integer, String> endpoints = new TreeMap<>();

    /** Returns the proposal that the members of the current view have to answer, if any. */
    public Optional<StackEntry.Proposal> pending() {
        return pending;
    }

    /**
     * Applies a proposal that was delivered.
     *
     * @param by the name of the proposing member
     * @return the refusal, if the proposal is refused immediately
     */
    public Optional<Decision> proposed(StackEntry.Proposal proposal, String by, ProtocolStack present) {
        if (decided.isPresent()) {
            return refusal(proposal.token(), "a change to " + decided.get().stack() + " is being applied; try again");
        }
        if (pending.isPresent()) {
            return refusal(proposal.token(), "a change to " + pending.get().stack() + " is in progress; try again");
        }
        if (proposal.stack().equals(present) != proposal.again()) {
            return refusal(proposal.token(), "the group runs on " + present + (proposal.again() ? " now" : " already"));
        }
        pending = Optional.of(proposal);
        origin = by;
        agreed.clear();
        endpoints.clear();
        return Optional.empty();
    }

    /** Returns the name of the member that has made the pending proposal. */
    public String origin() {
        return origin;
    }

    /** Records the address at which a member has opened the proposed transport. */
    public void opened(int ordinal, StackEntry.Endpoint endpoint) {
        if (pending.isPresent() && pending.get().token() == endpoint.token()) {
            endpoints.put(ordinal, endpoint.address());
        }
    }

    /** Returns the addresses on the proposed transport that members have reported so far, by ordinal. */
    public Map<Integer, String> endpoints() {
        return endpoints;
    }

    /**
     * Applies an answer that was delivered, and returns the decision if the answer completes the vote. An answer for
     * another proposal or view is ignored.
     */
    public Optional<Decision> answered(MemberId by, int ordinal, StackEntry.Answer answer, View view) {
        if (pending.isEmpty() || pending.get().token() != answer.token() || answer.view() != view.number()) {
            return Optional.empty();
        }
        if (!answer.agrees()) {
            long token = answer.token();
            pending = Optional.empty();
            return refusal(token, by.name() + " can't: " + answer.why());
        }
        agreed.add(ordinal);
        for (Member member : view.members()) {
            if (!agreed.contains(member.ordinal())) {
                return Optional.empty();
            }
        }
        StackEntry.Proposal carried = pending.get();
        pending = Optional.empty();
        Decision.Change change = new Decision.Change(carried.token(), carried.stack(), Map.copyOf(endpoints));
        decided = Optional.of(change);
        return Optional.of(change);
    }

    /** Returns the change that was decided but is not carried out yet, if any. */
    public Optional<Decision.Change> decided() {
        return decided;
    }

    /** Returns the decided change and clears it, so that the caller can carry it out. */
    public Optional<Decision.Change> takeDecided() {
        Optional<Decision.Change> change = decided;
        decided = Optional.empty();
        return change;
    }

    /**
     * Discards all answers after a view change. New members have not answered yet, and the remaining members must
     * confirm that they can run the stack without the members that have left.
     */
    public void viewChanged(View view) {
        agreed.clear();
        endpoints
                .keySet()
                .retainAll(view.members().stream().map(Member::ordinal).toList());
    }

    /** Discards the pending proposal for a new stack, and any stack change that was already decided. */
    public void forget() {
        decided = Optional.empty();
        pending = Optional.empty();
        agreed.clear();
        endpoints.clear();
    }

    private static Optional<Decision> refusal(long token, String why) {
        return Optional.of(new Decision.Refusal(token, why));
    }

    public void write(ByteWriter out) {
        out.putByte(pending.isPresent() ? 1 : 0);
        if (pending.isPresent()) {
            out.putBytes(pending.get().write(new ByteWriter()).toBytes()).putText(origin);
            out.putInt(agreed.size());
            for (int ordinal : agreed) {
                out.putInt(ordinal);
            }
            out.putInt(endpoints.size());
            endpoints.forEach((ordinal, address) -> out.putInt(ordinal).putText(address));
        }
    }

    public void read(ByteReader in) {
        pending = Optional.empty();
        agreed.clear();
        endpoints.clear();
        if (in.getByte() != 0) {
            StackEntry entry = StackEntry.read(ByteReader.of(in.getBytes(1 << 20)));
            if (!(entry instanceof StackEntry.Proposal proposal)) {
                throw new org.consort.spi.MalformedException("expected a proposal, but got an answer");
            }
            pending = Optional.of(proposal);
            origin = in.getText();
            int count = in.count(Integer.MAX_VALUE, Integer.BYTES);
            for (int i = 0; i < count; i++) {
                agreed.add(in.getInt());
            }
            int open = in.count(Integer.MAX_VALUE, 2 * Integer.BYTES);
            for (int i = 0; i < open; i++) {
                endpoints.put(in.getInt(), in.getText());
            }
        }
    }
}
