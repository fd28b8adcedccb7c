package com.example.token;

import java.util.Arrays;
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
 * A rotating-token protocol, modelled on Totem (Amir et al. 1995). The token holder numbers its own blocks and sends them to all members. A member passes the token on only when it holds every numbered block, and it records the end of its log in the token. The blocks up to the lowest recorded end are stable.
 *
 * <p>The token stops after a rotation in which nothing happened, so an idle group sends no frames. A member that has blocks to send must then request the token.
 */
final class TokenRing extends AbstractProtocol {

    private static final int DATA = 1;
    private static final int TOKEN = 2;
    /** A request for the token: the sender has blocks to send, and the token may have stopped rotating. */
    private static final int WANT = 3;
    /**
     * A request for retransmission: the sender may have missed frames. The receiver resends its frames and replies with an ANSWER.
     */
    private static final int PROBE = 4;

    private static final int ANSWER = 5;

    /** The number of unanswered probes after which a peer is considered to be holding up delivery. */
    private static final int PROBE_LIMIT = 10;

    /** What this member has yet to send to a peer. */
    private static final class Peer {
        long sent;
        boolean owesWant;
        boolean owesProbe;
        boolean owesAnswer;
        int unansweredProbes;
    }

    private final Map<MemberId, Peer> peers = new TreeMap<>();
    /**
     * Received blocks that are not yet in the log, by number. Blocks come from different members, so they can arrive out of order.
     */
    private final TreeMap<Long, BlockCopy> early = new TreeMap<>();

    // The contents of the token when this member last saw it.
    private long hop;
    private long end;
    private int quietHops;
    private long[] logEnds = {};

    private boolean holdsToken;
    private boolean owesToken;
    private boolean isWanted;
    private boolean expectsToken;

    TokenRing(MemberId self, ProtocolContext context, long windowBytes) {
        super(TokenFactory.TYPE, self, context, windowBytes);
    }

    @Override
    protected void beginView() {
        peers.clear();
        peers().forEach(peer -> peers.put(peer, new Peer()));
        early.clear();
        logEnds = new long[view().size()];
        hop = 0;
        end = 0;
        quietHops = view().size();
        holdsToken = view().rankOf(self()) == 0;
        owesToken = false;
        isWanted = false;
        expectsToken = false;
    }

    @Override
    protected void receive(MemberId from, ByteReader in) {
        int kind = in.getByte();
        switch (kind) {
            case DATA -> receiveData(from, in);
            case TOKEN -> receiveToken(from, in);
            case WANT -> {
                in.atEnd();
                isWanted = true;
            }
            case PROBE -> {
                in.atEnd();
                isWanted = true;
                repeatTo(from);
                peers.get(from).owesAnswer = true;
            }
            case ANSWER -> in.atEnd();
            default -> throw new MalformedException("kind " + kind);
        }
        peers.get(from).unansweredProbes = 0;
    }

    @Override
    protected void sendPending() {
        acceptEarlyBlocks();
        if (holdsToken && log().end() == end) {
            useToken();
        }
        if (!holdsToken && !expectsToken && hasUnsentBlocks()) {
            expectsToken = true;
            peers.values().forEach(peer -> peer.owesWant = true);
        }
        peers.forEach(this::sendTo);
        if (owesToken) {
            Frame token = frame(TOKEN).putLong(hop).putLong(end).putInt(quietHops);
            Arrays.stream(logEnds).forEach(token::putLong);
            owesToken = !send(neighbour(1), token);
        }
    }

    @Override
    protected void resendTo(MemberId peer) {
        repeatTo(peer);
        peers.get(peer).owesProbe = true;
        peers.get(peer).unansweredProbes++;
    }

    /**
     * Returns true if the peer has ignored too many probes. No member knows where the token is, so there is no other way to identify the peer that holds up delivery.
     */
    @Override
    protected boolean isWaitingFor(MemberId peer) {
        return peers.get(peer).unansweredProbes >= PROBE_LIMIT;
    }

    private void receiveData(MemberId from, ByteReader in) {
        long number = in.getCounter();
        long stable = in.getCounter();
        BlockCopy block = BlockCopy.read(in);
        in.atEnd();
        in.check(block.origin() == ordinalOf(from), "somebody else's block");
        in.check(stable <= log().end(), "a stable block that this member lacks");
        log().markStable(stable);
        if (number > log().end()) {
            early.put(number, block);
        }
    }

    private void receiveToken(MemberId from, ByteReader in) {
        long itsHop = in.getCounter();
        long itsEnd = in.getCounter();
        int itsQuietHops = in.getInt();
        long[] itsLogEnds = new long[view().size()];
        Arrays.setAll(itsLogEnds, rank -> in.getCounter());
        in.atEnd();
        in.check(from.equals(neighbour(-1)), "not the predecessor");
        in.check(itsQuietHops >= 0 && itsQuietHops < view().size(), "a token that has stopped");
        in.check(itsLogEnds[view().rankOf(self())] <= log().end(), "blocks that this member lacks");
        // Ignore a retransmitted token, which has an old hop count.
        if (itsHop > hop) {
            hop = itsHop;
            end = itsEnd;
            quietHops = itsQuietHops;
            logEnds = itsLogEnds;
            holdsToken = true;
            owesToken = false;
            stabilize();
        }
    }

    private void acceptEarlyBlocks() {
        for (long next = log().end() + 1; early.containsKey(next) && next == log().end() + 1; next++) {
            log().accept(next, early.get(next));
        }
        early.headMap(log().end(), true).clear();
    }

    private void useToken() {
        long stableBefore;
        do {
            stableBefore = log().stable();
            sendOwnBlocks(log()::append);
            logEnds[view().rankOf(self())] = log().end();
            stabilize();
            // Without peers, the blocks are stable at once, and the log has room for more.
        } while (peers.isEmpty() && log().stable() > stableBefore);
        boolean isQuiet = end == log().end() && log().stable() == end && !isWanted;
        end = log().end();
        quietHops = isQuiet ? Math.min(quietHops + 1, view().size()) : 0;
        isWanted = false;
        // After any activity, the token makes a full rotation and returns here, so this member need not request it.
        expectsToken = !isQuiet;
        if (quietHops < view().size() && !peers.isEmpty()) {
            hop++;
            holdsToken = false;
            owesToken = true;
        }
    }

    /** Marks the blocks that all members have as stable. Delivering only stable blocks makes view changes safe. */
    private void stabilize() {
        log().markStable(Arrays.stream(logEnds).min().orElseThrow());
    }

    private void sendTo(MemberId to, Peer peer) {
        if (!sendBlocksTo(to, peer)) {
            return;
        }
        if ((peer.owesWant || peer.owesProbe) && send(to, frame(peer.owesProbe ? PROBE : WANT))) {
            peer.owesWant = false;
            peer.owesProbe = false;
        }
        peer.owesAnswer = peer.owesAnswer && !send(to, frame(ANSWER));
    }

    /** Sends this member's numbered blocks. Returns false if the link is full. */
    private boolean sendBlocksTo(MemberId to, Peer peer) {
        if (peer.sent == log().end()) {
            return true;
        }
        int origin = ordinalOf(self());
        long number = log().stable();
        for (BlockCopy block : log().unstable()) {
            number++;
            if (number > peer.sent) {
                if (block.origin() == origin
                        && !send(to, block.write(frame(DATA).putLong(number).putLong(log().stable())))) {
                    return false;
                }
                peer.sent = number;
            }
        }
        return true;
    }

    /** Arranges to resend this member's unstable blocks, and the token that this member last passed on. */
    private void repeatTo(MemberId peer) {
        peers.get(peer).sent = 0;
        owesToken = !holdsToken && hop > 0;
    }

    private MemberId neighbour(int step) {
        int rank = Math.floorMod(view().rankOf(self()) + step, view().size());
        return view().members().get(rank).id();
    }

    private Frame frame(int kind) {
        return newFrame().putByte(kind);
    }
}
