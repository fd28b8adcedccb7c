package org.consort.quorum;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.consort.Member;
import org.consort.View;
import org.consort.VoterId;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.consort.spi.protocol.VoterSet;
import org.consort.spi.protocol.VoterSet.Stage;

/**
 * A Raft configuration, which lists the voters of the group. A joint configuration (§4.3) requires both a quorum of the
 * new voters and a quorum of the former voters.
 *
 * @param voters the voters; in a joint configuration, the new voters
 * @param former the former voters in a joint configuration; otherwise empty
 * @param stage see {@link VoterSet#stage}
 */
record VoterConfiguration(List<Voter> voters, List<Voter> former, Stage stage) {

    static final int VOTER_LIMIT = 255;

    /** The empty configuration of a joiner that has not received a configuration yet. */
    static final VoterConfiguration NONE = new VoterConfiguration(List.of(), List.of());

    VoterConfiguration {
        voters = List.copyOf(voters);
        former = List.copyOf(former);
    }

    VoterConfiguration(List<Voter> voters, List<Voter> former) {
        this(voters, former, Stage.FIXED);
    }

    /**
     * Returns a configuration of fixed voters in the form in which the log stores it, with disks in place of
     * incarnations.
     */
    static VoterConfiguration ofDisks(List<VoterId> voters, List<VoterId> former, Stage stage) {
        return new VoterConfiguration(numbered(voters), numbered(former), stage);
    }

    private static List<Voter> numbered(List<VoterId> disks) {
        List<Voter> voters = new ArrayList<>();
        for (VoterId disk : disks) {
            voters.add(new Voter(voters.size(), Voter.idOf(disk)));
        }
        return voters;
    }

    /**
     * Returns the voters as disks, which is the inverse of {@link #ofDisks}. For a joint configuration, returns the
     * former voters, because the transition is not complete yet.
     */
    VoterSet disks() {
        List<VoterId> ids = new ArrayList<>();
        for (Voter voter : isJoint() ? former : voters) {
            ids.add(new VoterId(voter.id().name(), voter.id().incarnation()));
        }
        return new VoterSet(ids, stage);
    }

    /** Returns the configuration in which all members of the view are voters. */
    static VoterConfiguration of(View view) {
        List<Voter> voters = new ArrayList<>();
        for (Member member : view.members()) {
            voters.add(new Voter(member.ordinal(), member.id()));
        }
        return new VoterConfiguration(voters, List.of());
    }

    boolean isJoint() {
        return !former.isEmpty();
    }

    /** Returns the joint configuration for the transition from the current voters to {@code next}. */
    VoterConfiguration joinedBy(List<Voter> next) {
        return new VoterConfiguration(next, voters);
    }

    /** Returns this configuration with the members added that are in {@code view} but were not in {@code before}. */
    VoterConfiguration withJoinersOf(View view, View before) {
        List<Voter> more = new ArrayList<>(voters);
        for (Member member : view.members()) {
            if (!before.contains(member.id())) {
                more.add(new Voter(member.ordinal(), member.id()));
            }
        }
        return new VoterConfiguration(more, former);
    }

    /** Returns this configuration with all members of the view added that are not voters yet. */
    VoterConfiguration withAllOf(View view) {
        List<Voter> more = new ArrayList<>(voters);
        for (Member member : view.members()) {
            if (!has(member.ordinal())) {
                more.add(new Voter(member.ordinal(), member.id()));
            }
        }
        return new VoterConfiguration(more, former);
    }

    /** Returns the configuration that follows this joint configuration, which has only the new voters. */
    VoterConfiguration settled() {
        return new VoterConfiguration(voters, List.of());
    }

    boolean has(int seat) {
        return has(voters, seat) || has(former, seat);
    }

    static boolean has(List<Voter> voters, int seat) {
        for (Voter voter : voters) {
            if (voter.seat() == seat) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the current and former voters without duplicates, except for absent voters, on whose disks no known
     * process runs.
     */
    List<Voter> all() {
        if (!isJoint() && !has(voters, Voter.ABSENT)) {
            return voters;
        }
        List<Voter> all = new ArrayList<>();
        for (Voter voter : withAbsent()) {
            if (!voter.isAbsent()) {
                all.add(voter);
            }
        }
        return all;
    }

    /** Returns the current and former voters without duplicates, including the absent voters. */
    List<Voter> withAbsent() {
        List<Voter> all = new ArrayList<>(voters);
        for (Voter voter : former) {
            if (voter.isAbsent() ? !voters.contains(voter) : !has(voters, voter.seat())) {
                all.add(voter);
            }
        }
        return all;
    }

    void write(Frame frame) {
        write(frame, voters);
        write(frame, former);
        frame.putByte(stage.ordinal());
    }

    static VoterConfiguration read(ByteReader in) {
        List<Voter> voters = readVoters(in);
        List<Voter> former = readVoters(in);
        in.check(!voters.isEmpty(), "a configuration without voters");
        int stage = in.getByte();
        in.check(stage < Stage.values().length, "an unknown stage of the voters");
        return new VoterConfiguration(voters, former, Stage.values()[stage]);
    }

    private static void write(Frame frame, List<Voter> voters) {
        frame.putInt(voters.size());
        for (Voter voter : voters) {
            frame.putInt(voter.seat());
            frame.putId(voter.id());
        }
    }

    private static List<Voter> readVoters(ByteReader in) {
        int count = in.count(VOTER_LIMIT, 16);
        List<Voter> voters = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            int seat = in.getOrdinal();
            in.check(!has(voters, seat), "a duplicate voter");
            voters.add(new Voter(seat, in.getId()));
        }
        return voters;
    }

    /** Returns the comma-separated names of all voters, for messages to operators. */
    String names() {
        return withAbsent().stream().map(voter -> voter.id().name()).distinct().collect(Collectors.joining(", "));
    }

    /**
     * Returns the identities of the voters. For a joint configuration, the former voters follow after a vertical bar.
     */
    @Override
    public String toString() {
        return String.join(",", names(voters)) + (isJoint() ? "|" + String.join(",", names(former)) : "");
    }

    static List<String> names(List<Voter> voters) {
        return voters.stream().map(voter -> voter.id().toString()).toList();
    }
}
