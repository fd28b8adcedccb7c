package org.consort.simulation;

import java.util.concurrent.CompletableFuture;
import org.consort.MemberId;
import org.consort.spi.Frame;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.GroupThread;

/** A channel that does nothing, for code that requires a channel but never uses it. */
record NullChannel() implements Channel {

    @Override
    public GroupThread thread() {
        throw new UnsupportedOperationException("no thread");
    }

    @Override
    public void connect(MemberId peer, String address) {}

    @Override
    public void greet(String address) {}

    @Override
    public void disconnect(MemberId peer) {}

    @Override
    public Offer offer(MemberId to, Frame frame) {
        return Offer.UNREACHABLE;
    }

    @Override
    public void cut(MemberId peer, String why) {}

    @Override
    public boolean isWritable(MemberId to) {
        return false;
    }

    @Override
    public void close() {}

    @Override
    public CompletableFuture<Void> releaseSlabs() {
        return CompletableFuture.completedFuture(null);
    }
}
