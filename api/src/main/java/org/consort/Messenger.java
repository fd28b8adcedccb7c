package org.consort;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Sends messages and requests directly to members of a group. They bypass the log, so they also work while the group is
 * {@linkplain Group.State#BLOCKED blocked}. A {@link Group} is the messenger of its default subject, and
 * {@link Group#subject} returns the messengers of other subjects.
 *
 * <pre>{@code
 * group.registerReceiver(request -> request.reply(UTF_8.encode("pong")));
 * ByteBuffer reply = group.to(member).ask(UTF_8.encode("ping"), timeout).join();
 * }</pre>
 *
 * <p><b>Order.</b> Messages, requests and replies from one member to another are delivered in the order in which they
 * were sent, across all subjects. Accepted messages, requests and replies have no gaps and no duplicates, even if a
 * link breaks or the transport changes. They have no defined order relative to the entries of the log. On the callback
 * thread, a message is delivered after the {@link GroupListener#onView view} that adds its sender, and before the view
 * that removes it.
 *
 * <p><b>Flow control.</b> A member accepts further messages to a recipient as long as less than 8 MiB of its earlier
 * messages to that recipient are pending. Each message counts as 128 bytes more than its size. Beyond that limit, and
 * beyond 65,536 unanswered requests, calls {@linkplain Group wait for room}. The timeout of a request includes that
 * wait. A reply is dropped if 128 MiB of that member's replies already wait for this node's callback thread. A message
 * or reply has at most {@code message.limit.bytes}, which is 64 MiB by default. The members' memory budget may lower
 * the last two limits.
 *
 * <p><b>Threads.</b> All methods may be called from any thread. They copy the remaining bytes of a payload before they
 * return, and do not change its position. Receivers run and futures complete on the {@linkplain Group callback thread},
 * unless the node has the setting {@code direct.inline}.
 */
@ProviderType
public interface Messenger {

    /** The subject that the messaging methods of a {@link Group} itself use. */
    String DEFAULT_SUBJECT = "default";

    /**
     * Checks the name of a subject, and returns it.
     *
     * @throws IllegalArgumentException if it does not have 1 to 64 characters of {@code [A-Za-z0-9._-]}
     */
    static String checkSubject(String name) {
        return Names.check("subject", name);
    }

    /**
     * Passes this subject's messages and requests to a receiver, until the registration is closed. The registration
     * stays in effect when this node rejoins. Without a receiver, senders get {@link Outcome.Reason#NO_SUCH_TARGET}, so
     * register it before the node has joined if possible.
     *
     * @param receiver is called for one message at a time. If it throws, the exception is logged, and the sender gets
     *     an {@link OutcomeUnknownException}
     * @throws IllegalStateException if this subject has a receiver on this node already
     */
    Registration registerReceiver(Consumer<DirectMessage> receiver);

    /** Returns a handle for sending to one incarnation of a member, which may be this node. */
    Recipient to(MemberId member);

    /** Returns a handle for sending to a member of a view. */
    default Recipient to(Member member) {
        return to(member.id());
    }

    /**
     * Asks several members at the same time, as {@link Recipient#ask} does.
     *
     * @return the reply or the failure of each member, in the order of {@code members}, once all outcomes are known.
     *     Fails only with {@link Outcome.Reason#NOT_A_MEMBER}, if this node is not in the group
     */
    CompletableFuture<Map<MemberId, Outcome<ByteBuffer>>> ask(
            Collection<MemberId> members, ByteBuffer payload, Duration timeout);

    /** {@linkplain #ask Asks} all members of the current view, including this node. */
    CompletableFuture<Map<MemberId, Outcome<ByteBuffer>>> askAll(ByteBuffer payload, Duration timeout);

    /**
     * Asks one member of the current view, which may be this node (anycast). The member is chosen at random, and
     * suspected members are tried last. If a member has certainly not executed the request, for example because it has
     * no receiver, another member is asked. So at most one member executes it.
     *
     * @param timeout for all attempts together
     * @return see {@link Recipient#ask}. Fails with a {@link NotExecutedException} if no member has executed the
     *     request
     */
    CompletableFuture<ByteBuffer> askAny(ByteBuffer payload, Duration timeout);
}
