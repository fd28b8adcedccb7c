package com.example.sequencer;

import org.consort.Statistics;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.consort.MemberId;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.consort.spi.MalformedException;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.views.AbstractProtocol;
import org.consort.views.BlockCopy;

/**
 * A fixed sequencer: the oldest member of the view. The other members send it their blocks. It numbers the blocks and sends
 * them to all members, which acknowledge them. A block that all members have is stable, and is delivered.
 *
 * <p>The base class changes the view when a member crashes, stalls, joins or leaves, even if it is the sequencer. The protocol
 * does not scale: every block crosses the sequencer's links n times, and the slowest member sets the pace.
 */
final class Sequencer extends AbstractProtocol {

    private static final int SUBMIT = 1;
    private static final int DATA = 2;
    private static final int ACK = 3;
    private static final int STABLE = 4;

    // State of the sequencer. The members' send windows limit how many blocks can be waiting for a number.
    private final ArrayDeque<BlockCopy> waiting = new ArrayDeque<>();
    private final Map<Integer, Long> lastSequenceByOrigin = new HashMap<>();
    private final Map<MemberId, Follower> followers = new TreeMap<>();

    // State of a follower: the number of the last block that it has acknowledged.
    private long acknowledged;

    Sequencer(MemberId self, ProtocolContext context, long windowBytes) {
        super(SequencerFactory.TYPE, self, context, windowBytes);
    }

    @Override
    protected void beginView() {
        waiting.clear();
        lastSequenceByOrigin.clear();
        followers.clear();
        acknowledged = 0;
        if (isSequencer()) {
            peers().forEach(peer -> followers.put(peer, new Follower()));
        }
    }

    @Override
    protected void receive(MemberId from, ByteReader in) {
        int kind = in.getByte();
        boolean isForSequencer = kind == SUBMIT || kind == ACK;
        in.check(isForSequencer ? isSequencer() : from.equals(sequencer()), "not the sequencer");
        switch (kind) {
            case SUBMIT -> receiveSubmit(from, in);
            case DATA -> receiveData(in);
            case ACK -> followers.get(from).acknowledge(readHeldNumber(in));
            case STABLE -> log().markStable(readHeldNumber(in));
            default -> throw new MalformedException("kind " + kind);
        }
    }

    @Override
    protected void sendPending() {
        if (isSequencer()) {
            lead();
        } else {
            follow();
        }
    }

    @Override
    protected void resendTo(MemberId peer) {
        if (isSequencer()) {
            followers.get(peer).resend();
        } else if (peer.equals(sequencer())) {
            resendOwnBlocks();
            acknowledged = 0;
        }
    }

    @Override
    protected boolean isWaitingFor(MemberId peer) {
        return isSequencer() && followers.get(peer).acknowledged() < log().end();
    }

    /** Adds the sequencer to the statistics, so that monitoring and the console show it as the leader. */
    @Override
    public Statistics statistics() {
        return Statistics.builder()
                .putAll(super.statistics())
                .put(SequencerFactory.TYPE + ".leader", sequencer().toString())
                .build();
    }

    // Methods that run at the sequencer.

    private void receiveSubmit(MemberId from, ByteReader in) {
        BlockCopy block = BlockCopy.read(in);
        in.atEnd();
        in.check(block.origin() == ordinalOf(from), "somebody else's block");
        if (block.originSequence() == lastSequenceByOrigin.getOrDefault(block.origin(), 0L) + 1) {
            lastSequenceByOrigin.put(block.origin(), block.originSequence());
            waiting.add(block);
        }
    }

    private void lead() {
        sendOwnBlocks(waiting::add);
        stabilize();
        while (!waiting.isEmpty() && log().append(waiting.element())) {
            waiting.remove();
            // Without followers, the block is stable at once.
            stabilize();
        }
        followers.forEach(this::replicate);
    }

    /** Marks the blocks that all members have as stable. Delivering only stable blocks makes view changes safe. */
    private void stabilize() {
        long all = log().end();
        for (Follower follower : followers.values()) {
            all = Math.min(all, follower.acknowledged());
        }
        log().markStable(all);
    }

    private void replicate(MemberId to, Follower follower) {
        long stable = log().stable();
        long number = stable;
        for (BlockCopy block : log().unstable()) {
            number++;
            if (follower.lacks(number)) {
                if (!send(to, block.write(frame(DATA).putLong(number).putLong(stable)))) {
                    return;
                }
                follower.sent(number, stable);
            }
        }
        if (!follower.knows(stable) && send(to, frame(STABLE).putLong(stable))) {
            follower.told(stable);
        }
    }

    // Methods that run at a follower.

    private void follow() {
        sendOwnBlocks(block -> send(sequencer(), block.write(frame(SUBMIT))));
        if (acknowledged < log().end() && send(sequencer(), frame(ACK).putLong(log().end()))) {
            acknowledged = log().end();
        }
    }

    private void receiveData(ByteReader in) {
        long number = in.getCounter();
        long stable = in.getCounter();
        BlockCopy block = BlockCopy.read(in);
        in.atEnd();
        in.check(stable <= log().end(), "a stable block that this member lacks");
        if (number <= log().end()) {
            // The sequencer has resent this block because an acknowledgement was lost, so acknowledge it again.
            acknowledged = 0;
        }
        log().markStable(stable);
        log().accept(number, block);
    }

    // Methods that both the sequencer and the followers use.

    /** Reads the rest of an ACK or STABLE frame. */
    private long readHeldNumber(ByteReader in) {
        long number = in.getCounter();
        in.atEnd();
        in.check(number <= log().end(), "the number of a block that this member lacks");
        return number;
    }

    private boolean isSequencer() {
        return sequencer().equals(self());
    }

    private MemberId sequencer() {
        return view().oldest().id();
    }

    private Frame frame(int kind) {
        return newFrame().putByte(kind);
    }
}
