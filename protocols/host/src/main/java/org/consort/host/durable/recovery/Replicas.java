package org.consort.host.durable.recovery;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consort.Group.Condition.Kind;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.VoterId;
import org.consort.host.base.metrics.Conditions;
import org.consort.host.base.metrics.ForceAdvice;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.base.wire.LogAnnouncement;
import org.consort.host.base.wire.LogAnnouncement.Activity;
import org.consort.host.base.wire.LogAnnouncement.Cause;
import org.consort.host.base.wire.LogAnnouncement.Refusal;
import org.consort.host.base.wire.StateCopy;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.membership.Membership;
import org.consort.host.kernel.membership.PeerLinks;
import org.consort.host.kernel.membership.PeerSummary;
import org.consort.host.kernel.models.MemberModels;
import org.consort.host.kernel.state.GroupState;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.Timelines;
import org.slf4j.Logger;

/**
 * Decides which processes the protocol of a durable group may communicate with. Besides the members, these are the
 * nodes that have restarted with their logs. Two nodes exchange {@link LogAnnouncement}s until they are in the same
 * view, and work together if each accepts the other.
 *
 * <p>A node refuses a log with another group ID, a log that has diverged from its own, and a second process with the
 * name of a live process. It then ignores all other frames from the refused node. So neither side disturbs the other,
 * and neither loses any data. Runs on the group's thread.
 */
public final class Replicas {
    private static final Logger LOG = PlainTextLogger.of(Replicas.class);
    private static final String RUNBOOK =
            ". Both nodes keep their data. Decide which side to keep. Stop all nodes of the other side, and move their"
                    + " logs away; see 'Two nodes refuse each other' in docs/operations/durable-groups.md";

    private static final String UNWRITTEN = ". One of the two logs is not on disk yet, so don't move any log away now";
    private static final String OTHER_ID =
            "the logs of %s and %s have different group IDs, %x and %x: the group of %s was bootstrapped, restored or"
                    + " forced later";
    private static final String OTHER_HISTORY =
            "the log of %s has committed entries that are not in the history of %s: a disk was copied, has lost data, or is too old to compare";
    private static final String NAMESAKE = "two nodes are running as %s, one of them at %s: a disk was copied";

    /** After this many suspicion timeouts, a missing majority or a duplicate node is considered permanent. */
    private static final int PATIENCE_FACTOR = 15;

    /** Another node that has recently sent this node a description of its log. */
    private static final class Contact {
        final long sinceNanos;
        LogAnnouncement last;
        long heardNanos;
        long announcedNanos;
        long frames;
        Refusal refusal = Refusal.NONE;

        /**
         * How long the group has been blocked since this contact appeared. It is counted in announcement intervals, so
         * a pause of this process adds little.
         */
        long blockedNanos;

        /**
         * True if the group has been blocked for a while without this voter. The voter is then accepted even if its
         * heap is too small.
         */
        boolean isNeeded;

        Contact(LogAnnouncement first, long nowNanos) {
            last = first;
            sinceNanos = nowNanos;
        }

        /** Returns the reason why this node refuses the contact, or else why the contact refuses this node. */
        Refusal conflict() {
            return refusal.exists() ? refusal : last.refusal();
        }

        boolean isAccepted() {
            return !conflict().exists() && last.acceptedIndex() > 0;
        }
    }

    private final MemberContext context;
    private final GroupState state;
    private final Membership membership;
    private final MemberModels models;
    private final PeerLinks peers;
    private final Function<LogAnnouncement, Optional<String>> admission;
    private final Conditions.Source otherLog;
    private final long suspicionNanos;
    private final Map<MemberId, Contact> contacts = new LinkedHashMap<>();

    /**
     * The connected nodes whose protocol frames are accepted, because the nodes were accepted when they last announced
     * their logs, however long ago that was.
     */
    private final Set<MemberId> heard = new HashSet<>();

    /** The connected nodes whose logs begin with a change to a durable stack that this member has not seen yet. */
    private final Set<MemberId> inLaterEpoch = new HashSet<>();

    /** The description of this node's log. It is not updated while the models hold another node's state. */
    private StateCopy own = StateCopy.NONE;

    private long termId;
    private boolean isFrozen;
    private long nextAnnouncementNanos = Long.MIN_VALUE;
    private long majorityNanos;
    private boolean lacksMajority;

    /** The name of a node whose log is in a later epoch, in which it runs no protocol. */
    private Optional<String> parkedAhead = Optional.empty();

    /** @param admission returns the reason for refusing a node that lacks a module */
    public Replicas(
            MemberContext context,
            GroupState state,
            Membership membership,
            MemberModels models,
            PeerLinks peers,
            Function<LogAnnouncement, Optional<String>> admission) {
        this.context = context;
        this.state = state;
        this.membership = membership;
        this.models = models;
        this.peers = peers;
        this.admission = admission;
        this.otherLog = context.conditions().source(Kind.OTHER_GROUP);
        this.suspicionNanos = context.settings().timing().suspicionNanos();
        this.majorityNanos = context.now();
    }

    public void onAnnouncement(MemberId from, NetworkPath path, LogAnnouncement announcement, long nowNanos) {
        Member sender = announcement.sender();
        if (!sender.id().equals(from)) {
            throw new MalformedException("an announcement of " + sender.id() + " sent by " + from);
        }
        if (!state.isDurable()) {
            if (announcement.copy().epoch() > state.epoch()) {
                inLaterEpoch.add(from);
            }
            return;
        }
        String address = state.addressOf(sender);
        peers.keepUntil(from, address.isEmpty() ? path : state.mainPath(), address, nowNanos + 2 * suspicionNanos);
        // Removes earlier processes with the same name and address, because only one process can listen at an address.
        contacts.values()
                .removeIf(other -> isNamesake(other.last.sender(), sender)
                        && other.last.sender().addresses().equals(sender.addresses()));
        boolean isNew = !contacts.containsKey(from);
        Contact contact = contacts.computeIfAbsent(from, id -> new Contact(announcement, nowNanos));
        contact.last = announcement;
        contact.heardNanos = nowNanos;
        contact.announcedNanos = nowNanos;
        check(contact);
        if (isDuplicate(contact, nowNanos)) {
            // This process must stop. Otherwise it would cast the other process's vote as soon as some node loses
            // contact with that process.
            log(contact.conflict().why());
            context.finish(End.FAILED, contact.conflict().why());
            return;
        }
        if (isNew && !peers.isGone(from)) {
            announce(peers.find(from).orElseThrow(), nowNanos);
        }
        publish(nowNanos);
    }

    public void tick(long nowNanos) {
        heard.removeIf(peers::isGone);
        inLaterEpoch.removeIf(peers::isGone);
        if (!state.isDurable() && contacts.isEmpty()) {
            return;
        }
        if (!context.isServing()) {
            contacts.forEach((id, contact) -> keepWhileSending(id, contact, nowNanos));
        }
        contacts.entrySet()
                .removeIf(each -> !state.isDurable()
                        || peers.isGone(each.getKey())
                        || nowNanos - each.getValue().heardNanos > suspicionNanos);
        if (state.isDurable() && nowNanos >= nextAnnouncementNanos) {
            long intervalNanos = context.settings().timing().joinRetryNanos() / 2;
            nextAnnouncementNanos = nowNanos + intervalNanos;
            for (Contact contact : contacts.values()) {
                contact.blockedNanos = state.stalled().isEmpty() ? 0 : contact.blockedNanos + intervalNanos;
                check(contact);
            }
            peers.linked().forEach(peer -> announce(peer, nowNanos));
        }
        publish(nowNanos);
        report(nowNanos);
    }

    private void announce(PeerSummary to, long nowNanos) {
        Contact contact = contacts.get(to.id());
        View view = state.view();
        boolean wantsAnswer = !to.isMember()
                || to.viewNumber() != view.number()
                || !state.stalled().isEmpty()
                || isRefused(to.id());
        if (wantsAnswer || contact != null && contact.last.wantsAnswer()) {
            NetworkPath path = state.mainPath();
            Member self = new Member(
                    0,
                    context.self(),
                    Map.of(path.transport, path.address),
                    context.introduction().properties());
            StateCopy copy = own();
            LogAnnouncement announcement = new LogAnnouncement(
                    self,
                    copy,
                    termId,
                    activity(),
                    context.group().protocolVersions(),
                    models.versions(),
                    wantsAnswer,
                    isFrozen || view.contains(to.id()) ? 0 : view.number(),
                    contact == null ? 0 : contact.last.copy().index(),
                    contact == null ? Refusal.NONE : contact.refusal);
            peers.send(to.id(), FrameKind.LOG_ANNOUNCEMENT, announcement.write(new ByteWriter()), nowNanos);
        }
    }

    public Activity activity() {
        if (!state.hasProtocol()) {
            return isFrozen ? Activity.BUSY : Activity.PARKED;
        }
        if (!state.isOnDisk()) {
            return state.isDiskFailing() ? Activity.FAILING : Activity.WRITING;
        }
        boolean isChanging = state.isEpochEnding() || state.missingModel().isPresent() || context.isEjected();
        return isChanging ? Activity.BUSY : Activity.READY;
    }

    /** Returns the description of this node's log. */
    StateCopy own() {
        if (!isFrozen) {
            own = state.describe();
            termId = state.lineage().termIdAt(own.index());
        }
        return own;
    }

    /**
     * Freezes the description of this node's log before the models receive another node's state, or unfreezes it when
     * the log has been replaced with that state.
     */
    void freeze(boolean freezes) {
        if (state.isDurable()) {
            own();
        }
        isFrozen = freezes;
    }

    /** Returns true if the state in the models includes all committed entries of this node's log. */
    boolean isOwnLogIncluded() {
        long timeline = state.view().timeline();
        // A group that has changed to memory gets a new timeline whenever it continues automatically.
        boolean isSameGroup = timeline == own.timeline()
                || state.stack().isInMemory() && Timelines.forces(timeline) == Timelines.forces(own.timeline());
        return isSameGroup
                && state.lastIndex() >= own.index()
                && state.lineage().termIdAt(own.index()) == termId;
    }

    private void check(Contact contact) {
        contact.isNeeded |= contact.blockedNanos > 2 * suspicionNanos
                && state.voters().ids().contains(VoterId.of(contact.last.sender()));
        contact.refusal = refusal(contact.last, contact.isNeeded);
        if (contact.isAccepted()) {
            heard.add(contact.last.sender().id());
        } else {
            heard.remove(contact.last.sender().id());
        }
    }

    private Refusal refusal(LogAnnouncement other, boolean isNeeded) {
        String self = context.self().name();
        String name = other.sender().name();
        long timeline = other.copy().timeline();
        // Of two nodes, only the one that is further ahead can compare their histories, and knows which models the
        // group has.
        boolean isAhead = !isFrozen && other.copy().index() <= state.lastIndex();
        if (timeline != own().timeline()) {
            String newer = Timelines.startMillis(own.timeline()) > Timelines.startMillis(timeline) ? self : name;
            boolean isUnwritten = activity().isUnwritten() || other.activity().isUnwritten();
            String what = OTHER_ID.formatted(self, name, own.timeline(), timeline, newer);
            return new Refusal(Cause.OTHER_LOG, what + (isUnwritten ? UNWRITTEN : RUNBOOK));
        } else if (isAhead && state.lineage().termIdAt(other.copy().index()) != other.termId()) {
            return new Refusal(Cause.OTHER_LOG, OTHER_HISTORY.formatted(name, self) + RUNBOOK);
        } else if (hasLivingNamesake(other.sender())) {
            return new Refusal(
                    Cause.DUPLICATE, NAMESAKE.formatted(name, other.sender().addresses()) + RUNBOOK);
        } else if (other.copy().isMember() || other.activity() == Activity.PARKED) {
            return Refusal.NONE;
        }
        boolean mayBeSmall = isNeeded || state.view().contains(other.sender().id());
        return (mayBeSmall ? Optional.<String>empty() : context.memory().refusal(other.sender()))
                .or(() -> isAhead ? admission.apply(other) : Optional.empty())
                .map(why -> new Refusal(Cause.UNFIT, "the group refuses " + name + ": " + why))
                .orElse(Refusal.NONE);
    }

    /**
     * Returns true if another live process with the same name takes precedence over the given process. A member takes
     * precedence, and otherwise the process that announced itself first.
     */
    private boolean hasLivingNamesake(Member process) {
        Stream<Member> members = state.view().members().stream()
                .filter(member -> peers.find(member.id())
                        .filter(peer -> peer.isMember() && peer.isAlive())
                        .isPresent());
        Stream<Member> others = contacts.values().stream()
                .filter(other ->
                        !other.conflict().exists() || other.last.sender().equals(process))
                .map(other -> other.last.sender());
        return process.name().equals(context.self().name())
                || Stream.concat(members, others)
                        .filter(other -> other.name().equals(process.name()))
                        .findFirst()
                        .filter(first ->
                                isNamesake(first, process) && !first.addresses().equals(process.addresses()))
                        .isPresent();
    }

    /**
     * Returns true if this process has to stop, because another process with its name is a member, or has more of the
     * same log.
     */
    private boolean isDuplicate(Contact contact, long nowNanos) {
        LogAnnouncement other = contact.last;
        if (own().isMember()
                || other.refusal().cause() != Cause.DUPLICATE
                || contact.conflict().cause() != Cause.DUPLICATE) {
            return false;
        }
        if (!other.sender().name().equals(context.self().name())) {
            return other.copy().isMember() && nowNanos - contact.sinceNanos > PATIENCE_FACTOR * suspicionNanos;
        }
        long lead = other.copy().index() - own.index();
        return other.copy().isMember()
                || lead > 0
                || lead == 0 && context.self().succeeds(other.sender().id());
    }

    private static boolean isNamesake(Member one, Member other) {
        return one.name().equals(other.name()) && !one.id().equals(other.id());
    }

    private void publish(long nowNanos) {
        membership.replicas(
                accepted()
                        .filter(each -> each.activity() != Activity.PARKED)
                        .map(LogAnnouncement::sender)
                        .filter(each -> !state.addressOf(each).isEmpty())
                        .toList(),
                nowNanos);
    }

    /** Returns the latest announcements of the nodes that this node works with. */
    Stream<LogAnnouncement> accepted() {
        return contacts.values().stream().filter(Contact::isAccepted).map(contact -> contact.last);
    }

    boolean hasContacts() {
        return !contacts.isEmpty();
    }

    /**
     * Returns the member description of the given node, or empty unless this node and the given node have accepted each
     * other.
     */
    public Optional<Member> find(MemberId id) {
        return Optional.ofNullable(contacts.get(id)).filter(Contact::isAccepted).map(contact -> contact.last.sender());
    }

    /** Returns true if another node has retained the given copy from a later epoch than any in this node's log. */
    public boolean isSupersededBy(StateCopy other) {
        long lastEpochOnDisk = state.epoch() - (state.stack().isInMemory() ? 1 : 0);
        return other.kind() == StateCopy.Kind.RETAINED
                && state.isDurable()
                && other.timeline() == state.view().timeline()
                && other.epoch() > lastEpochOnDisk;
    }

    /** Returns true if the given node, which is not a member, may have entries that this node lacks. */
    public boolean mayBeAhead(MemberId node) {
        return state.isDurable() || inLaterEpoch.contains(node);
    }

    /** Returns the name of a reachable node that is ordering entries under a different group ID, if there is one. */
    public Optional<String> otherRunningGroup() {
        return contacts.values().stream()
                .map(contact -> contact.last)
                .filter(other -> other.copy().timeline() != own().timeline()
                        && other.copy().kind() == StateCopy.Kind.ACTIVE)
                .map(other -> other.sender().name())
                .findFirst();
    }

    /**
     * Returns the activity of the given node, which may be this node, for a log with the given group ID. Returns empty
     * if the node has no such log, or is unreachable.
     */
    public Optional<Activity> activityOf(MemberId node, long timeline) {
        return node.equals(context.self())
                ? Optional.of(activity())
                : Optional.ofNullable(contacts.get(node))
                        .filter(contact -> contact.last.copy().timeline() == timeline)
                        .map(contact -> contact.last.activity());
    }

    /**
     * Returns true if a protocol frame from the given node is accepted, and keeps the link to that node open. It does
     * not require a recent announcement: on a slow link, announcements queue behind large frames, and a frame that was
     * dropped for that reason would only be sent again.
     */
    public boolean hears(MemberId from, long nowNanos) {
        boolean isHeard = heard.contains(from);
        if (isHeard) {
            peers.extend(from, nowNanos + 2 * suspicionNanos);
        }
        return isHeard;
    }

    /**
     * Returns true if this node and the given node refuse to work together. It is cheap enough to be called for every
     * frame.
     */
    public boolean isRefused(MemberId id) {
        Contact contact = contacts.isEmpty() ? null : contacts.get(id);
        return contact != null && contact.conflict().exists();
    }

    private void report(long nowNanos) {
        // A conflict is reported only if it lasts, because a node that has moved to another address is refused until
        // its previous process is suspected.
        String found = contacts.values().stream()
                .filter(contact -> nowNanos - contact.sinceNanos > 2 * suspicionNanos)
                .map(Contact::conflict)
                .filter(refusal -> refusal.exists() && refusal.cause() != Cause.UNFIT)
                .map(Refusal::why)
                .findFirst()
                .orElse("");
        if (state.stalled().isEmpty() || hasMajority()) {
            majorityNanos = nowNanos;
        }
        boolean lacks = nowNanos - majorityNanos > PATIENCE_FACTOR * suspicionNanos;
        if (!found.isEmpty() && !found.equals(otherLog.message())) {
            log(found);
        }
        otherLog.set(found);
        Optional<String> ahead = accepted()
                .filter(other ->
                        other.activity() == Activity.PARKED && other.copy().epoch() > state.epoch())
                .map(other -> other.sender().name())
                .findFirst();
        if (lacks != lacksMajority || !ahead.equals(parkedAhead)) {
            lacksMajority = lacks;
            parkedAhead = ahead;
            context.statusChanged();
        }
    }

    private void log(String conflict) {
        LOG.error(
                "CONSORT-H414 group={} dir={} {}",
                context.name(),
                context.disk().where(),
                conflict);
    }

    /**
     * Returns true if a majority of the voters is in contact with this node, or the group is active at another node.
     * This works because all reachable nodes with a log answer the announcements of a stalled node.
     */
    private boolean hasMajority() {
        List<VoterId> voters = state.voters().ids();
        Stream<VoterId> others = contacts.values().stream().map(contact -> VoterId.of(contact.last.sender()));
        return voters.isEmpty()
                || accepted().anyMatch(other -> other.copy().kind() == StateCopy.Kind.ACTIVE)
                || Stream.concat(Stream.of(context.voterId()), others)
                                .distinct()
                                .filter(voters::contains)
                                .count()
                        > voters.size() / 2;
    }

    /**
     * Returns the reason why this node and another node currently refuse to work together, or empty if there is no such
     * conflict.
     */
    Optional<String> conflict() {
        return contacts.values().stream()
                .map(Contact::conflict)
                .filter(Refusal::exists)
                .map(Refusal::why)
                .findFirst();
    }

    /**
     * Returns advice on forcing the group, to be appended to the reason for a stall. Returns an empty string while the
     * group may still recover by itself.
     */
    public String forceAdvice() {
        if (parkedAhead.isPresent() && !state.stalled().isEmpty()) {
            return ". This node has missed a change of the stack: see the status of " + parkedAhead.get();
        }
        return lacksMajority && !otherLog.isRaised()
                ? ". "
                        + oneWayLinks()
                                .orElse(new ForceAdvice(context.name(), state.namedStack()).text(Set.of(), Set.of()))
                : "";
    }

    /**
     * Returns a message that names the members of a durable group's last view that this node can connect to, but that
     * can't connect to this node. Returns empty if there are none.
     */
    public Optional<String> oneWayLinks() {
        List<String> names = peers.linked().stream()
                .filter(peer -> !peer.isInboundUp() && state.view().contains(peer.id()))
                .map(peer -> peer.id().name())
                .toList();
        return names.isEmpty() || !state.isDurable()
                ? Optional.empty()
                : Optional.of("this node can connect to " + String.join(", ", names)
                        + ", but they can't connect to it, and may be serving without it: check the firewall, and the"
                        + " address " + state.mainPath().address);
    }

    /**
     * Keeps a contact alive while any frames arrive from it. While this node catches up over a slow link, the contact's
     * announcements queue behind the entries.
     */
    private void keepWhileSending(MemberId id, Contact contact, long nowNanos) {
        long frames = peers.find(id).map(PeerSummary::receivedFrames).orElse(contact.frames);
        if (frames != contact.frames && nowNanos - contact.announcedNanos < PATIENCE_FACTOR * suspicionNanos) {
            contact.heardNanos = nowNanos;
            peers.extend(id, nowNanos + 2 * suspicionNanos);
        }
        contact.frames = frames;
    }
}
