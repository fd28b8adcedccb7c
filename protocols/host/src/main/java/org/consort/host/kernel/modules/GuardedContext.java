package org.consort.host.kernel.modules;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Frame;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.protocol.Tally;
import org.consort.spi.protocol.VoterSet;
import org.consort.spi.transport.Channel;

/**
 * Wraps the context that a protocol calls, so that each call into the host crosses the {@link ProtocolGuard}. Calls
 * without side effects bypass the guard. Calls on the hot path allocate nothing.
 */
record GuardedContext(HostContext host, ProtocolFactory factory, ProtocolGuard guard) implements HostContext {

    private void run(Runnable method) {
        guard.exit();
        try {
            method.run();
        } finally {
            guard.reenter(factory);
        }
    }

    @Override
    public Channel.Offer send(MemberId to, Frame frame) {
        guard.exit();
        try {
            return host.send(to, frame);
        } finally {
            guard.reenter(factory);
        }
    }

    @Override
    public Frame newFrame() {
        return host.newFrame();
    }

    @Override
    public void deliver(Block block, long firstIndex) {
        guard.exit();
        try {
            host.deliver(block, firstIndex);
        } finally {
            guard.enter(factory);
        }
    }

    @Override
    public boolean isOver() {
        return host.isOver();
    }

    @Override
    public void install(View view) {
        run(() -> host.install(view));
    }

    @Override
    public void voters(VoterSet voters) {
        run(() -> host.voters(voters));
    }

    @Override
    public void excluded(String why) {
        run(() -> host.excluded(why));
    }

    @Override
    public void stalled(String why) {
        run(() -> host.stalled(why));
    }

    @Override
    public boolean recordExclusion(Collection<MemberId> members) {
        guard.exit();
        try {
            return host.recordExclusion(members);
        } finally {
            guard.reenter(factory);
        }
    }

    @Override
    public void includes(MemberId member) {
        run(() -> host.includes(member));
    }

    @Override
    public void bypassed(List<MemberId> members) {
        run(() -> host.bypassed(members));
    }

    @Override
    public void collected(Tally tally) {
        run(() -> host.collected(tally));
    }

    @Override
    public void readable(long token, long index) {
        guard.exit();
        try {
            host.readable(token, index);
        } finally {
            guard.reenter(factory);
        }
    }

    @Override
    public long responseTimeoutNanos(MemberId peer) {
        guard.exit();
        try {
            return host.responseTimeoutNanos(peer);
        } finally {
            guard.reenter(factory);
        }
    }

    @Override
    public long logBudgetBytes() {
        return host.logBudgetBytes();
    }

    @Override
    public void complain(MemberId peer, String why) {
        run(() -> host.complain(peer, why));
    }

    @Override
    public void store(Frame record) {
        guard.exit();
        try {
            host.store(record);
        } finally {
            guard.reenter(factory);
        }
    }

    @Override
    public long sync() {
        guard.exit();
        try {
            return host.sync();
        } finally {
            guard.reenter(factory);
        }
    }

    @Override
    public void termBegins(long term) {
        run(() -> host.termBegins(term));
    }

    @Override
    public void needsSnapshot(MemberId from) {
        run(() -> host.needsSnapshot(from));
    }

    @Override
    public void overwritten(Block block, long firstIndex) {
        run(() -> host.overwritten(block, firstIndex));
    }

    // Any thread may call the following two methods, so they must not touch the guard.

    @Override
    public void wakeUp() {
        host.wakeUp();
    }

    @Override
    public Path createTempDirectory() throws IOException {
        return host.createTempDirectory();
    }
}
