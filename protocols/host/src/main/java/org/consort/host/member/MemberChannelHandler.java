package org.consort.host.member;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.consort.MemberId;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.base.network.CrossThreadChannel;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.network.TransportAddress;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.GroupContext;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.MalformedException;
import org.consort.spi.Slab;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.consort.spi.transport.CrashEvidence;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Passes the events of a channel on to a {@link LocalMember}. No exception reaches the transport's thread: a bad frame
 * is counted and dropped, and any other exception ends the member and is logged as an error.
 */
public final class MemberChannelHandler implements ChannelHandler {

    private static final Logger LOG = PlainTextLogger.of(MemberChannelHandler.class);

    private final GroupContext groupContext;

    private final LocalMember.Owner owner;
    private final MemberId self;
    private final Collection<String> learned;
    private final TransportAddress own;
    private @Nullable LocalMember local;
    private @Nullable NetworkPath path;

    /** Creates the handler for a member's first channel. It creates and starts the member when the channel is open. */
    public MemberChannelHandler(
            GroupContext groupContext, LocalMember.Owner owner, TransportAddress own, Collection<String> learned) {
        this.groupContext = groupContext;
        this.owner = owner;
        this.self = groupContext.status().self();
        this.own = own;
        this.learned = learned;
    }

    /** Creates the handler for an additional channel. It adds a network path to the member when the channel is open. */
    MemberChannelHandler(LocalMember local, LocalMember.Owner owner, TransportAddress own) {
        this(local.context().group(), owner, own, List.of());
        this.local = local;
    }

    private NetworkPath pathOver(Channel channel) {
        NetworkPath made = new NetworkPath(own.transport(), own.address(), (CrossThreadChannel) channel);
        path = made;
        return made;
    }

    @Override
    public void opened(Channel channel) {
        LocalMember of = local;
        if (of == null) {
            begin(channel);
        } else if (of.context().hasEnded()) {
            channel.close();
        } else {
            of.opened(pathOver(channel));
        }
    }

    private void begin(Channel channel) {
        try {
            LocalMember begun = new LocalMember(groupContext, owner, pathOver(channel), learned);
            local = begun;
            begun.start();
        } catch (Exception | Error e) {
            LOG.error(
                    "CONSORT-H106 group={} member={} failed to start",
                    groupContext.requestedSettings().name(),
                    self,
                    e);
            channel.close();
            owner.ended(End.FAILED, "failed to start: " + e, List.of(), 0);
        }
    }

    @Override
    public void frame(MemberId from, Slab slab, int offset, int length) {
        LocalMember to = local;
        NetworkPath on = path;
        if (to == null || on == null || isOver(to)) {
            return;
        }
        try {
            to.frames.dispatch(from, on, slab, offset, length);
        } catch (MalformedException e) {
            groupContext.counters().add(Count.FRAMES_BAD);
            LOG.debug("group={} from={} bad frame: {}", to.context().name(), from, e.getMessage());
        } catch (Exception | Error e) {
            to.context().fail("a frame", e);
        }
    }

    @Override
    public void linkUp(MemberId peer) {
        handle("a link to " + peer, to -> to.links.linkUp(peer, path()));
    }

    @Override
    public void linkDown(MemberId peer, String why) {
        handle("a broken outgoing link", to -> to.links.linkDown(peer, path()));
    }

    @Override
    public void inboundUp(MemberId peer) {
        handle("a link from " + peer, to -> to.links.inboundUp(peer, path()));
    }

    @Override
    public void inboundDown(MemberId peer, String why) {
        handle("a broken incoming link", to -> to.links.inboundDown(peer, path()));
    }

    @Override
    public void crashed(MemberId peer, CrashEvidence evidence) {
        LocalMember to = local;
        NetworkPath on = path;
        if (to != null && on != null && to.links.isNewCrash(peer, on, evidence)) {
            handle("a crash", member -> member.links.crashed(peer, on, evidence));
        }
    }

    @Override
    public void reported(MemberId peer, byte[] content) {
        handle("the crash report of " + peer, to -> to.crashReported(peer, content));
    }

    private NetworkPath path() {
        return Objects.requireNonNull(path, "the channel reported an event before it was open");
    }

    @Override
    public void greeted(String address, MemberId peer) {
        handle(
                "a greeting of " + address,
                to -> to.role().greeted(path(), address, peer, to.context().now()));
    }

    @Override
    public void refused(String address, ConnectFailure refusal, String why) {
        handle("a refusal of " + address, to -> {
            if (refusal == ConnectFailure.NOBODY) {
                to.links.connectionRefused(address, path());
            }
            to.role()
                    .refused(path().address(address), refusal, why, to.context().now());
        });
    }

    @Override
    public void writable(MemberId peer) {
        handle("a writable link to " + peer, to -> to.links.writable(peer, path()));
    }

    @Override
    public void burstEnd() {
        handle("the end of a burst", to -> {});
    }

    @Override
    public void deadline(long nowNanos) {
        handle("a deadline", to -> to.dutyCycle.deadline(nowNanos));
    }

    @Override
    public void threadLost() {
        String why = "a thread of transport '" + own.transport() + "' hangs, and was replaced";
        LocalMember of = local;
        if (of == null) {
            owner.ended(End.MUST_REJOIN, why, List.copyOf(learned), 0);
        } else if (path != null && of.context().executor().isOn(path.channel.thread())) {
            of.threadLost(why);
        } else {
            of.context().execute(() -> of.context().finish(End.MUST_REJOIN, why));
        }
    }

    /** A channel event that is to be applied to a member. */
    private interface Event {
        void to(LocalMember local);
    }

    private void handle(String what, Event event) {
        LocalMember to = local;
        if (to == null || isOver(to)) {
            return;
        }
        try {
            event.to(to);
            to.dutyCycle.end();
        } catch (MalformedException e) {
            groupContext.counters().add(Count.FRAMES_BAD);
        } catch (Exception | Error e) {
            to.context().fail(what, e);
        }
    }

    private static boolean isOver(LocalMember member) {
        return member.context().hasEnded() || member.context().retriesFailure();
    }
}
