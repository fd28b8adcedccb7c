package org.consort.host;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.DirectMessage;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.View;

/**
 * Lets one member at a time leave in order to rejoin. If all were reconfigured at once, the group would otherwise stop
 * serving. Every member grants the permit, so it outlasts the death of any. It ends when its holder is out of the view.
 */
public final class RejoinPermit {

    private static final String SUBJECT = "consort.rejoin";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Group group;
    private Optional<MemberId> holder = Optional.empty();

    private RejoinPermit(Group group) {
        this.group = group;
    }

    /** Answers requests for as long as this node has the group. */
    static void serve(Group group) {
        group.subject(SUBJECT).registerReceiver(new RejoinPermit(group)::answer);
    }

    /** Completes with true if this member may leave. Otherwise, ask again in the next view. */
    public static CompletableFuture<Boolean> request(Group group) {
        CompletableFuture<Boolean> granted = CompletableFuture.completedFuture(true);
        // In the order of the view, so that two requests can't block each other.
        for (Member member : group.view().members()) {
            granted = granted.thenCompose(soFar -> soFar
                    ? Outcome.of(group.subject(SUBJECT).to(member).ask(ByteBuffer.allocate(0), TIMEOUT))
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
