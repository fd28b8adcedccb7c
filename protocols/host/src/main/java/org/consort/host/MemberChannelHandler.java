package org.consort.host;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.consort.MemberId;
import org.consort.host.epochs.FrameOrigin;
import org.consort.host.metrics.GroupCounters.Count;
import org.consort.host.network.CrossThreadChannel;
import org.consort.host.network.NetworkPath;
import org.consort.host.network.TransportAddress;
import org.consort.host.peers.Peer;
import org.consort.host.wire.ForceFrame;
import org.consort.host.wire.FrameKind;
import org.consort.host.wire.Heartbeat;
import org.consort.host.wire.JoinRequest;
import org.consort.host.wire.JoinResponse;
import org.consort.host.wire.MemberReport;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.Slab;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.CrashEvidence;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the events of a channel on to a {@link LocalMember}. No exception reaches the transport's thread: a bad frame is counted and
 * dropped, and any other exception ends the member and is logged as an error.
 */
final class MemberChannelHandler implements ChannelHandler {

    private static final Logger LOG = LoggerFactory.getLogger(MemberChannelHandler.class);

    private final GroupContext host;
    private final MemberId self;
    private final Collection<String> learned;
    private final TransportAddress own;
    private @Nullable LocalMember local;
    private @Nullable NetworkPath path;

    /** Starts a member when the channel is open. */
    MemberChannelHandler(GroupContext host, MemberId self, TransportAddress own, Collection<String> learned) {
        this.host = host;
        this.self = self;
        this.own = own;
        this.learned = learned;
    }

    /** Adds a network path to a member when the channel is open. */
    MemberChannelHandler(LocalMember local, TransportAddress own) {
        this(local.host, local.self, own, List.of());
        this.local = local;
    }

    private NetworkPath over(Channel channel) {
        NetworkPath made = new NetworkPath(own.transport(), own.address(), (CrossThreadChannel) channel);
        path = made;
        return made;
    }

    @Override
    public void opened(Channel channel) {
        LocalMember of = local;
        if (of == null) {
            begin(channel);
        } else if (of.phase() == LocalMember.Phase.OVER) {
            channel.close();
        } else {
            of.paths.opened(over(channel));
        }
    }

    private void begin(Channel channel) {
        try {
            LocalMember begun = new LocalMember(host, over(channel), self, learned);
            local = begun;
            host.group().began(begun);
            begun.crashReports.begin();
            begun.recovery.begin();
            begun.dutyCycle.deadline(begun.now());
            begun.dutyCycle.end();
        } catch (Exception | Error e) {
            LOG.error(
                    "CONSORT-H106 group={} member={} can't begin", host.asked().name(), self, e);
            channel.close();
            host.group().ended(LocalMember.End.FAILED, "can't begin: " + e, List.of(), 0);
        }
    }

    @Override
    public void frame(MemberId from, Slab slab, int offset, int length) {
        LocalMember to = local;
        NetworkPath on = path;
        if (to == null || on == null || to.phase() == LocalMember.Phase.OVER) {
            return;
        }
        try {
            Peer peer = to.peers.find(from);
            if (peer != null) {
                peer.heard();
            }
            if (length < FrameKind.HEADER) {
                throw new MalformedException("a frame of " + length + " bytes");
            }
            if (slab.bytes().get(offset) == FrameKind.PROTOCOL) {
                FrameOrigin frame = new FrameOrigin(from, slab.bytes().getInt(offset + 1), on);
                to.dutyCycle.protocolFrame(frame, slab, offset + FrameKind.HEADER, length - FrameKind.HEADER);
            } else {
                hostFrame(to, new From(from, on), new ByteReader(slab, offset, length), slab);
            }
        } catch (MalformedException e) {
            host.counters().add(Count.FRAMES_BAD);
            LOG.debug("group={} from={} bad frame: {}", to.name(), from, e.getMessage());
        } catch (Exception | Error e) {
            failed(to, "a frame from " + from, e);
        }
    }

    /** Who sent a frame, and on which network path. */
    private record From(MemberId id, NetworkPath path) {}

    private static void hostFrame(LocalMember to, From sender, ByteReader in, Slab slab) {
        MemberId from = sender.id();
        int kind = in.getByte();
        in.getInt(); // The epoch, which only protocols' frames need.
        long now = to.now();
        Peer peer = to.peers.find(from);
        switch (kind) {
            case FrameKind.JOIN_REQUEST -> to.sponsor.asked(from, sender.path(), JoinRequest.read(in), now);
            case FrameKind.APPROACH -> approached(to, sender, in.getText(), now);
            case FrameKind.RECOVERY_ANNOUNCEMENT -> to.recovery.heard(from, sender.path(), in, now);
            case FrameKind.CRASH_REPORT -> to.crashReports.heard(from, in, now);
            case FrameKind.JOIN_RESPONSE -> {
                JoinResponse response = JoinResponse.read(in);
                if (to.phase() == LocalMember.Phase.JOINING) {
                    to.joiner.answered(from, response, now);
                }
            }
            case FrameKind.BEGIN, FrameKind.CHUNK, FrameKind.ENDED -> {
                if (to.phase() == LocalMember.Phase.JOINING) {
                    to.joiner
                            .receiver()
                            .filter(coming -> coming.sponsor.equals(from))
                            .ifPresent(coming -> transferFrame(coming, kind, in, slab));
                }
            }
            default -> {
                if (peer != null) {
                    peerFrame(to, peer, kind, in);
                }
            }
        }
    }

    private static void transferFrame(StateReceiver coming, int kind, ByteReader in, Slab slab) {
        switch (kind) {
            case FrameKind.BEGIN -> coming.begin(in);
            case FrameKind.CHUNK -> coming.chunk(in, slab);
            default -> coming.ended(in);
        }
    }

    private static void approached(LocalMember to, From from, String address, long now) {
        // Kept for as long as it asks, and for three suspicion timeouts more.
        to.peers.lease(
                from.id(),
                from.path(),
                address,
                now + 3 * to.host.settings().timing().suspicionNanos());
    }

    private static void peerFrame(LocalMember to, Peer peer, int kind, ByteReader in) {
        long now = to.now();
        switch (kind) {
            case FrameKind.HEARTBEAT -> heartbeat(to, peer, Heartbeat.read(in), now);
            case FrameKind.PAUSE -> pause(to, peer, in.getLong(), now);
            case FrameKind.AWAY -> {
                long token = in.getLong();
                long most = in.getLong();
                in.atEnd();
                peer.away = most > 0;
                pause(to, peer, most, now);
                to.sender.send(peer.id, FrameKind.AWAY_HEARD, new ByteWriter().putLong(token), now);
            }
            case FrameKind.AWAY_HEARD -> to.transportUpdate.acknowledged(peer.id, in.getLong());
            case FrameKind.SUSPECT -> to.suspicions.notice(peer, in, now);
            case FrameKind.SLOW -> to.backpressure.notice(peer, in.getByte() != 0, now);
            case FrameKind.MEMBER_REPORT -> to.statistics.heard(peer, MemberReport.read(in), now);
            case FrameKind.FAILURE -> to.statistics.heardFailure(peer, in.getText());
            case FrameKind.CREDIT -> to.sponsor.credit(peer.id, in, now);
            case FrameKind.READY -> {
                if (to.phase() == LocalMember.Phase.MEMBER) {
                    to.sponsor.ready(peer.id, in, now);
                }
            }
            case FrameKind.FORCE -> to.forcedChange.heard(peer, ForceFrame.read(in));
            case FrameKind.YIELD_ASK -> to.merge.asked(peer, Heartbeat.read(in), now);
            case FrameKind.YIELD_GRANT -> to.merge.granted(peer, in, now);
            default -> throw new MalformedException("frames of kind " + kind + " are not known");
        }
    }

    private static void pause(LocalMember to, Peer peer, long askedNanos, long now) {
        long most = to.host.settings().timing().pauseLimitNanos();
        to.detector.announced(peer.id, Math.max(0, Math.min(most, askedNanos)), now);
    }

    private static void heartbeat(LocalMember to, Peer peer, Heartbeat heartbeat, long now) {
        if (heartbeat.epoch() > peer.epoch) {
            peer.epoch = heartbeat.epoch();
            to.cleanup.tick();
        }
        if (to.phase() == LocalMember.Phase.MEMBER) {
            to.sponsor.heard(peer.id, now);
            if (heartbeat.member()) {
                to.sponsor.arrived(peer.id);
            }
            to.merge.heard(peer, heartbeat, now);
        } else {
            to.joiner
                    .receiver()
                    .filter(coming -> coming.sponsor.equals(peer.id))
                    .ifPresent(r -> r.heard(now));
            if (heartbeat.member() && !peer.address.isEmpty()) {
                // Members look for the group's seeds. So this node finds a group in which none of its own seeds is.
                to.joiner.learn(peer.path.address(peer.address).seenFrom(to.paths.main().transport));
            }
        }
    }

    @Override
    public void linkUp(MemberId peer) {
        with("a link to " + peer, to -> {
            Peer known = to.peers.find(peer);
            NetworkPath on = path();
            if (!on.outgoing(peer, true)) {
                return;
            }
            if (known == null || known.path != on) {
                to.epochs.otherLink(peer, on, true, to.now());
            } else {
                known.outUp = true;
                known.refuses = false;
                // It is alive after all. If it is no member, no protocol was told of a crash.
                known.crashed &= known.member;
                to.transportUpdate.linked(peer);
                to.peers.touch();
                to.sponsor.linked(peer, to.now());
                if (to.phase() == LocalMember.Phase.JOINING) {
                    to.joiner.tick(to.now());
                } else if (!known.member) {
                    to.merge.linked(known, to.now());
                }
            }
        });
    }

    @Override
    public void linkDown(MemberId peer, String why) {
        with("a broken link to ", peer, PeerLoss.LINK);
    }

    @Override
    public void inboundUp(MemberId peer) {
        with("a link from " + peer, to -> {
            to.peers.inbound(peer, path(), true);
            if (to.phase() == LocalMember.Phase.JOINING) {
                to.joiner.tick(to.now());
            }
        });
    }

    @Override
    public void inboundDown(MemberId peer, String why) {
        with("a broken link from ", peer, PeerLoss.INBOUND);
    }

    @Override
    public void crashed(MemberId peer, CrashEvidence evidence) {
        LocalMember to = local;
        NetworkPath on = path;
        Peer known = to == null || to.phase() == LocalMember.Phase.OVER ? null : to.peers.find(peer);
        if (on != null && (known == null || !known.away)) {
            on.refusedBy(peer);
        }
        if (known == null || known.path != on) {
            return;
        }
        if (known.away && evidence == CrashEvidence.PORT_CLOSED) {
            LOG.info(
                    "group={} member={} has closed its port as announced",
                    host.asked().name(),
                    peer);
        } else if (!known.crashed) {
            LOG.info("group={} member={} crashed={}", host.asked().name(), peer, evidence);
            with("the crash of ", peer, evidence == CrashEvidence.PORT_CLOSED ? PeerLoss.PORT : PeerLoss.INCARNATION);
        }
    }

    @Override
    public void reported(MemberId peer, byte[] content) {
        with("the crash report of " + peer, to -> to.crashReports.reported(peer, content, to.now()));
    }

    private NetworkPath path() {
        return Objects.requireNonNull(path, "the channel reported an event before it was open");
    }

    private void with(String what, MemberId peer, PeerLoss loss) {
        LocalMember to = local;
        if (to == null || to.phase() == LocalMember.Phase.OVER) {
            return;
        }
        try {
            loss.of(peer, path(), to);
            to.dutyCycle.end();
        } catch (Exception | Error e) {
            failed(to, what + peer, e);
        }
    }

    @Override
    public void greeted(String address, MemberId peer) {
        with("a greeting of " + address, to -> {
            if (to.phase() == LocalMember.Phase.JOINING) {
                to.joiner.greeted(path(), address, peer, to.now());
            } else {
                to.merge.greeted(path(), address, peer, to.now());
            }
        });
    }

    @Override
    public void refused(String address, Refusal refusal, String why) {
        with("a refusal of " + address, to -> {
            if (to.phase() == LocalMember.Phase.JOINING) {
                to.joiner.refused(path().address(address), refusal, why, to.now());
            } else if (refusal == Refusal.DENIED) {
                to.merge.denied(address, why, to.now());
            }
        });
    }

    @Override
    public void writable(MemberId peer) {
        with("a writable link to " + peer, to -> {
            Peer known = to.peers.find(peer);
            if (known != null && known.path == path) {
                to.sender.flush(known, to.now());
            }
        });
    }

    @Override
    public void burstEnd() {
        with("the end of a burst", to -> {});
    }

    @Override
    public void deadline(long nowNanos) {
        with("a deadline", to -> to.dutyCycle.deadline(nowNanos));
    }

    /** An event for a member. */
    private interface Event {
        void to(LocalMember local);
    }

    private void with(String what, Event event) {
        LocalMember to = local;
        if (to == null || to.phase() == LocalMember.Phase.OVER) {
            return;
        }
        try {
            event.to(to);
            to.dutyCycle.end();
        } catch (MalformedException e) {
            host.counters().add(Count.FRAMES_BAD);
        } catch (Exception | Error e) {
            failed(to, what, e);
        }
    }

    private static void failed(LocalMember to, String what, Throwable e) {
        LOG.error("CONSORT-H104 group={} member={} fails at {}", to.name(), to.self, what, e);
        try {
            to.finish(LocalMember.End.FAILED, what + " could not be handled: " + e);
        } catch (Exception | Error second) {
            LOG.error("CONSORT-H107 group={} member={} could not even end in good order", to.name(), to.self, second);
        }
    }
}
