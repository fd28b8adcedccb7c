package org.consort;

import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The administrative operations of a group: taking backups, changing the stack and the voters, and completing upgrades.
 * Get an instance with {@link Group#admin}. The rules of {@link Group} for threads and futures apply.
 */
@ProviderType
public interface GroupAdmin {

    /**
     * Writes a backup of all models, for {@code consort restore}. It contains everything that the group had
     * acknowledged before this call. The group continues meanwhile. The backup is not encrypted, so give it only to
     * operators.
     *
     * @param out written and flushed on a worker thread, and not closed. It may block
     * @return the position of the last entry in the backup. Fails like {@link Group#readPoint}; with
     *     {@link Outcome.Reason#BUSY} if this member is writing another backup, or lacks a part of the state; and with
     *     {@link Outcome.Reason#REFUSED} if the stream fails
     */
    CompletableFuture<Receipt> backup(OutputStream out);

    /**
     * Writes a backup of some parts of one model, for a user who is not allowed to see the rest of the state. After a
     * restore, everything else is empty. The backup records that it is partial.
     *
     * @param parts for the model {@code database}, each is a table's name or {@code TABLE/KEY}. Parts that don't exist
     *     are left out, as are locks
     * @return as for {@link #backup(OutputStream)}. Also fails with {@link Outcome.Reason#REFUSED} if there is no such
     *     model, or it has no parts
     */
    CompletableFuture<Receipt> backup(OutputStream out, String model, Set<String> parts);

    /**
     * Changes the stack of the running group: to another protocol, other settings of the same protocol, or another
     * transport. Every member must support the new stack. If the transport changes, all members must first be connected
     * over the new transport. Otherwise nothing changes at any member. Submissions that were not ordered before the
     * change are ordered exactly once in the new epoch, and each sender's submissions stay in order. A change to
     * durable storage completes when a majority of the voters has the state on disk.
     *
     * @return fails with {@link NotExecutedException} if nothing has changed, for example because a member can't run
     *     the stack, and with {@link OutcomeUnknownException} if this node left the view before it knew the outcome
     */
    CompletableFuture<StackChangeResult> changeStack(ProtocolStack stack);

    /**
     * Forces the group to continue with a stack when its protocol can no longer order messages, because too many
     * members have crashed or can't be reached. The reachable member with the most complete log ends the epoch, and
     * continues in a new epoch on a new {@linkplain View#timeline timeline}. If members of the two timelines ever
     * reconnect, the new timeline takes precedence. All other members save their state in rescue files and rejoin, even
     * those that return later. <b>Entries that only unreachable members had are lost, even if they were
     * acknowledged.</b> An operator must therefore make this decision, and it is logged.
     *
     * <p>For a durable group, the new timeline has a new group ID, so a node with an old log can neither join it nor
     * yield to it. The other reachable nodes leave the group. These nodes and the unreachable nodes can join after an
     * operator has moved their old logs away.
     *
     * <p>Nothing changes if a reachable member can't run the stack. The same applies if the protocol still orders
     * submissions at a reachable member, unless {@code force} allows that.
     *
     * @return completes when the group continues and, if it is durable, has its new log on disk; fails as
     *     {@link #changeStack(ProtocolStack)} does
     */
    CompletableFuture<StackChangeResult> changeStack(ProtocolStack stack, Force force);

    /**
     * Changes the voters of a durable group in one step. Stopping a node or a node failure never changes the set of
     * voters. A member without a vote is a <em>learner</em>: it has the whole state and serves requests, but no write
     * waits for its disk. To transfer a voter's vote to its replacement disk, name the voter in both sets.
     *
     * @param remove names of the voters to remove, whether they are running or not. A running voter becomes a learner
     * @param add names of the members that become voters
     * @return the voters, once the change is committed. Fails with {@link NotExecutedException} if the group is not
     *     durable, a name is unknown, this node is not among the {@code security.operators}, or no majority of the old
     *     or the new voters is reachable. Fails with {@link OutcomeUnknownException} if the change is not committed
     *     within five suspicion timeouts, or another change precedes it
     */
    CompletableFuture<List<VoterId>> changeVoters(Set<String> remove, Set<String> add);

    /**
     * Completes a rolling upgrade: raises the version level of each module to the installed version, which enables its
     * new operations. Models that were installed after the group was bootstrapped are added to it, and start empty.
     * <b>This can't be undone.</b> Nodes with an older version can then neither join the group nor read its logs. It is
     * safe to repeat the call.
     *
     * @return the levels. Fails with {@link NotExecutedException} if the members run different versions or models, a
     *     voter is missing, the view changes meanwhile, or this node is not among the {@code security.operators};
     *     otherwise like {@link Group#submit(ByteBuffer)}
     */
    CompletableFuture<List<VersionLevel>> raiseVersionLevels();

    /**
     * Returns this node's security level, and the level and secret that each of its links currently uses. Does not
     * block.
     */
    @Provisional
    SecurityStatus security();
}
