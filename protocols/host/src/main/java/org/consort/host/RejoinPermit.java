package org.consort.host;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.DirectMessage;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Messenger;
import org.consort.Outcome;
import org.consort.View;

/**
 * A distributed permit that lets only one member at a time leave the group in order to rejoin. Without it, the group
 * would stop serving if all members were reconfigured at once. Every member has to grant the permit, so the permit
 * survives the crash of any member. It is released when its holder is no longer in the view.
 */
public final class RejoinPermit {

    private static final String SUBJECT = "consort.rejoin";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Group group;
    private Optional<MemberId> holder = Optional.empty();

    private RejoinPermit(Group group) {
        this.group = group;
    }

    /** Registers the receiver that answers permit requests, for as long as this node takes part in the group. */
    static void serve(Group group) {
        group.subject(SUBJECT).registerReceiver(new RejoinPermit(group)::answer);
    }

    /**
     * Requests the permit from all members. The future completes with true if this member may leave. Otherwise the
     * caller should try again in the next view.
     */
    public static CompletableFuture<Boolean> request(Group group) {
        Messenger messenger = group.nonBlocking().subject(SUBJECT);
        CompletableFuture<Boolean> granted = CompletableFuture.completedFuture(true);
        // The members are asked one by one in the order of the view, so that two concurrent requests can't deadlock.
        for (Member member : group.view().members()) {
            granted = granted.thenCompose(soFar -> soFar
                    ? Outcome.of(messenger.to(member).ask(ByteBuffer.allocate(0), TIMEOUT))
                            .thenApply(Outcome::isDone)
                    : CompletableFuture.completedFuture(false));
        }
        return granted;
    }

    private void answer(DirectMessage request) {
        View view = group.view();
        if (view.size() > 1
                && holder.filter(view::contains).orElse(request.sender()).equals(request.sender())) {
            holder = Optional.of(request.sender());
            request.reply(ByteBuffer.allocate(0));
        } else {
            request.reject("the member is alone, or another one is leaving");
        }
    }
}
