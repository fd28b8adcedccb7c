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
 * The vote on a proposed stack: replicated state, which only log entries change. There is one proposal at a time. It
 * needs the consent of every member of one view, since these members will run the new stack. After a change of the
 * view, all members are asked again.
 */
public final class StackVote {

    /** What the log has decided. */
    public sealed interface Decision {
        /** The token of the proposal. */
        long token();

        /**
         * The group runs on another stack from the end of this block or view on.
         *
         * @param endpoints the members' new addresses by ordinal; empty if they keep their addresses
         */
        public record Change(long token, ProtocolStack stack, Map<Integer, String> endpoints) implements Decision {

            /** The same view, with the addresses at which its members can be dialled now. */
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

        /** Nothing changes. */
        record Refusal(long token, String why) implements Decision {}
    }

    private Optional<StackEntry.Proposal> pending = Optional.empty();
    /** Name of the member that has proposed it. */
    private String origin = "";

    /** The change that all members have agreed to, until it is carried out. */
    private Optional<Decision.Change> decided = Optional.empty();

    private final Set<Integer> agreed = new TreeSet<>();
    private final Map<Integer, String> endpoints = new TreeMap<>();

    /** The proposal that members have to answer, in the current view. */
    public Optional<StackEntry.Proposal> pending() {
        return pending;
    }

    /**
     * A proposal was delivered.
     *
     * @param by name of the member that proposes
     * @return the decision, if there is one at once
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

    /** Name of the member that has proposed it. */
    public String origin() {
        return origin;
    }

    /** A member has opened the proposed transport. */
    public void opened(int ordinal, StackEntry.Endpoint endpoint) {
        if (pending.isPresent() && pending.get().token() == endpoint.token()) {
            endpoints.put(ordinal, endpoint.address());
        }
    }

    /** The addresses of members on the proposed transport, by ordinal; only of those that have reported one. */
    public Map<Integer, String> endpoints() {
        return endpoints;
    }

    /** An answer was delivered; it does not count if it is for another proposal or view. */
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

    /** The change that was decided and not carried out yet. */
    public Optional<Decision.Change> decided() {
        return decided;
    }

    /** Returns that change to the caller who carries it out, and clears it. */
    public Optional<Decision.Change> takeDecided() {
        Optional<Decision.Change> change = decided;
        decided = Optional.empty();
        return change;
    }

    /**
     * Asks all members again: new ones have not answered yet, and the remaining ones must be able to run the stack
     * without those that left.
     */
    public void viewChanged(View view) {
        agreed.clear();
        endpoints
                .keySet()
                .retainAll(view.members().stream().map(Member::ordinal).toList());
    }

    /** Drops the proposal. */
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
