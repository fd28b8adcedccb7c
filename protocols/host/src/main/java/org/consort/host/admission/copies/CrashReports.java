package org.consort.host.admission.copies;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.base.runtime.CrashReporter;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.runtime.DiskInUseException;
import org.consort.host.base.wire.CrashReport;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.base.wire.LastView;
import org.consort.host.durable.storage.LastViewFile;
import org.consort.host.durable.storage.LogStorage;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.GroupContext;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.epochs.Epochs;
import org.consort.host.kernel.peers.FrameSender;
import org.consort.host.kernel.peers.Peer;
import org.consort.host.kernel.peers.Peers;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.kernel.state.MissingMembers;
import org.consort.host.retained.RetainedState;
import org.consort.internal.InvariantViolation;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.slf4j.Logger;

/**
 * Produces this member's crash report, and processes the crash reports of other members; see {@link CrashReport}. A
 * report lets the surviving members decide whether they may continue without the dead member. If only the process dies,
 * the {@link CrashReporter} sends the report. If the whole machine fails, the node sends the report after its restart,
 * from the file that holds this member's last view. Runs on the group's thread.
 */
public final class CrashReports implements MembershipListener {

    private static final Logger LOG = PlainTextLogger.of(CrashReports.class);
    private static final int EARLY_LIMIT = 64;
    private static final long RETRY_NANOS = 1_000_000_000L;
    /**
     * How often the reporter's signed message is renewed. This is much shorter than the time for which a certificate
     * stays valid after it was replaced.
     */
    private static final long RENEWAL_NANOS = 600_000_000_000L;

    private final MemberContext context;
    private final GroupState state;
    private final RetainedState retained;
    private final Peers peers;
    private final FrameSender sender;
    private final Epochs epochs;
    private final Consumer<String> onAddress;
    private final Disk disk;
    private final LastViewFile file;
    private final CrashReporter reporter;
    private final boolean keepsFiles;
    private final long announceNanos;
    private final Set<MemberId> leftOut = new HashSet<>();
    private final Set<MemberId> recordedLeftOut = new HashSet<>();
    private Set<MemberId> recordedMissing = Set.of();
    /**
     * Crash reports of nodes that are not in this member's view yet. Such a node may have died while it was being
     * admitted, and then appears in the next view.
     */
    private final Map<MemberId, CrashReport> early = new LinkedHashMap<>();

    private long number;
    private boolean reading;
    private OptionalLong previousTimeline = OptionalLong.empty();
    private boolean writing;
    private boolean changed;
    private boolean warned;
    /**
     * True if the group depends on crash reports. False in a durable group and under {@code last-survivor}, where a
     * report does not affect the majority.
     */
    private volatile boolean needsReports = true;

    private boolean prepared;
    private Runnable whenPrepared = () -> {};
    private Optional<CrashReport> end = Optional.empty();
    private volatile boolean closed;
    /** True if the last attempt to write the last-view file failed. */
    private volatile boolean unstored;

    private long nextAnnouncementNanos = Long.MIN_VALUE;
    private long nextRenewalNanos = Long.MIN_VALUE;
    private int securityVersion;

    /**
     * One update of the crash reporter's message and of the last-view file.
     *
     * @param addresses where the reporter sends the message if this process ends
     */
    private record Update(
            Set<MemberId> leftOut, Set<MemberId> missing, LastView last, List<String> addresses, byte[] message) {}

    /** @param onAddress receives the addresses of former members that are found on disk */
    public CrashReports(
            MemberContext context,
            GroupState state,
            RetainedState retained,
            Peers peers,
            FrameSender sender,
            Epochs epochs,
            Consumer<String> onAddress,
            LogStorage storage) {
        this.context = context;
        this.state = state;
        this.retained = retained;
        this.peers = peers;
        this.sender = sender;
        this.epochs = epochs;
        this.onAddress = onAddress;
        this.disk = storage.disk();
        this.file = new LastViewFile(disk);
        this.reporter = context.environment().crashReporter();
        this.keepsFiles = context.environment().keepsFiles();
        this.announceNanos = context.settings().timing().joinRetryNanos() / 2;
    }

    // ---- after a restart

    /** Prepares the crash reporter, and starts reading the last-view file that an earlier incarnation has written. */
    public void begin() {
        context.executors().records().execute(reporter::prepare);
        if (!keepsFiles) {
            return;
        }
        reading = true;
        context.executors().storage().execute(this::read);
    }

    /** Reads the last-view file and passes the result to the group's thread. Runs on the storage executor. */
    private void read() {
        if (closed) {
            return;
        }
        Optional<LastView> found = Optional.empty();
        boolean isNew = false;
        boolean isDamaged = false;
        try {
            found = LastViewFile.read(disk);
            isNew = found.isEmpty();
        } catch (DiskInUseException e) {
            // Retries, because without its last view this node could bootstrap a second group.
            context.execute(() -> context.explain(String.valueOf(e.getMessage())));
            context.environment()
                    .after(RETRY_NANOS, () -> context.executors().storage().execute(this::read));
            return;
        } catch (IOException e) {
            LOG.warn(
                    "CONSORT-H410 group={} the last view in {} can't be read: {}",
                    context.name(),
                    disk.where(),
                    e.toString());
            isDamaged = true;
        }
        Optional<LastView> last = found.filter(
                one -> one.report().member().name().equals(context.self().name()));
        boolean wasInNone = isNew;
        boolean forgets = isDamaged;
        context.execute(() -> {
            reading = false;
            // A damaged file is no loss if an earlier incarnation in this process has passed on the names of the
            // members.
            context.notes().lastViewLost(forgets && context.notes().others().isEmpty());
            last.ifPresent(this::restoreLastView);
            if (wasInNone && context.notes().others().isEmpty()) {
                context.notes().wasWith(List.of(context.self().name()));
            }
        });
    }

    private void restoreLastView(LastView last) {
        MemberId before = last.report().member();
        LOG.info(
                "group={} member={} previous={} view={} others={}",
                context.name(),
                context.self(),
                before,
                last.report().number(),
                last.addresses());
        context.notes().endedOnDisk(last.report());
        previousTimeline = OptionalLong.of(last.report().timeline());
        // Under last-survivor, protocols generate timeline IDs that contain no timestamp, so the ID is not recorded.
        if (context.settings().policy() != View.Policy.LAST_SURVIVOR) {
            context.notes().noteTimeline(last.report().timeline(), before.incarnation());
        }
        if (!context.self().succeeds(before)) {
            context.notes().noteIncarnation(before.incarnation());
            context.finish(End.MUST_REJOIN, "the clock of this node was set back since its last start");
            return;
        }
        context.notes().wasWith(last.others());
        last.addresses().forEach(onAddress);
    }

    /** Returns true while the last-view file is being read. Until then, this node does not search for the group. */
    public boolean isReading() {
        return reading;
    }

    /** Returns true if the last view that an earlier incarnation has written to disk is on the given timeline. */
    public boolean wasLastOn(long timeline) {
        return previousTimeline.equals(OptionalLong.of(timeline));
    }

    /**
     * Repeats crash reports periodically; called at every tick. A node that is searching for the group sends the
     * reports of its earlier incarnations to all reachable nodes. A member forwards the reports of dead members to the
     * other members until a view removes the dead members, because the crash reporter may not have reached every
     * member.
     */
    public void tick(long nowNanos) {
        if (nowNanos < nextAnnouncementNanos) {
            return;
        }
        nextAnnouncementNanos = nowNanos + announceNanos;
        if (context.isJoining()) {
            context.notes().reports().forEach(report -> send(report, peers.all(), nowNanos));
            return;
        }
        for (Peer dead : peers.members()) {
            CrashReport report = dead.crashReport();
            if (report != null) {
                send(report, peers.members(), nowNanos);
            }
        }
    }

    /**
     * Sends the reports of this node's earlier incarnations to a node that has asked to join. That node needs them with
     * the response, to tell whether its saved state is outdated.
     */
    public void sendOwnReports(MemberId to, long nowNanos) {
        for (CrashReport report : context.notes().reports()) {
            sender.send(to, FrameKind.CRASH_REPORT, report.write(new ByteWriter()), nowNanos);
        }
    }

    private void send(CrashReport report, Collection<Peer> to, long nowNanos) {
        ByteWriter body = report.write(new ByteWriter());
        for (Peer peer : to) {
            if (peer.isOutboundUp()) {
                sender.send(peer.id, FrameKind.CRASH_REPORT, body, nowNanos);
            }
        }
    }

    // ---- crash reports of other members

    /**
     * Handles a crash report that another node has sent: either the dead member's own node, which may have restarted,
     * or a member that forwards the report.
     */
    public void onForwardedReport(MemberId from, ByteReader in, long nowNanos) {
        CrashReport report = CrashReport.read(in);
        in.atEnd();
        Peer sender = peers.find(from);
        boolean isOwn = from.equals(report.member()) || from.succeeds(report.member());
        if (!isOwn && (sender == null || !sender.isMember())) {
            throw new MalformedException(
                    "a crash report of " + report.member() + " from " + from + ", which is not a member");
        }
        Peer reported = peers.find(report.member());
        if (from.succeeds(report.member()) && reported != null && (sender == null || reported.isAliveBeside(sender))) {
            LOG.debug(
                    "group={} {} reports that {} crashed, but it is alive at {}",
                    context.name(),
                    from,
                    reported.id,
                    reported.address());
            return;
        }
        accept(report, nowNanos);
    }

    /** Handles a crash report that the dead member's crash reporter has sent. */
    public void reported(MemberId dead, byte[] content, long nowNanos) {
        ByteReader in = ByteReader.of(content);
        CrashReport report = CrashReport.read(in);
        in.atEnd();
        if (!report.member().equals(dead)) {
            throw new MalformedException("a crash report of " + report.member() + " on behalf of " + dead);
        }
        accept(report, nowNanos);
    }

    private void accept(CrashReport report, long nowNanos) {
        retained.saved().ifPresent(saved -> saved.noteEnded(report));
        // Updates the last-view file, because the crashed node has retained no state and no longer counts as missing.
        // If that node is about to rejoin, the next view that is written either includes it as a member or no longer
        // has its name.
        if (!report.isRetained() && state.missing().crashed(report.member()) && context.isServing()) {
            write();
        }
        Peer peer = peers.find(report.member());
        if (!context.isServing() || peer == null || !peer.isMember()) {
            early.put(report.member(), report);
            if (report.isOfJoiner() && context.isServing()) {
                // The protocol may already count the joiner as a member, in a view that is not committed yet.
                epochs.crashed(report.member(), nowNanos);
                epochs.neverEntered(report.member(), nowNanos);
            }
            if (early.size() > EARLY_LIMIT) {
                early.remove(early.keySet().iterator().next());
            }
            return;
        }
        if (peer.crashReport() != null) {
            return;
        }
        LOG.info("group={} member={} crashed, as reported: {}", context.name(), peer.id, report);
        peer.crashReported(report);
        peers.crashed(peer);
        checkContact(peer);
        send(report, peers.members(), nowNanos);
    }

    private void checkContact(Peer dead) {
        CrashReport report = dead.crashReport();
        if (report != null && report.showsContact(context.self(), state.view(), epochs.number())) {
            dead.diedInContact();
            peers.markDirty();
        }
    }

    /**
     * Returns advice about the members that seem to have crashed without a crash report, for the status message of a
     * blocked group. Returns an empty string if there are none.
     */
    public String missingReports() {
        String names = peers.members().stream()
                .filter(peer -> peer.refusesConnections() && !peer.hasCrashed() && peer.crashReport() == null)
                .map(peer -> peer.id.name())
                .sorted()
                .collect(Collectors.joining(", "));
        return names.isEmpty()
                ? ""
                : "Connections to " + names
                        + " are refused, but no crash report has arrived. Keep this node running. Check the firewall, or start "
                        + names
                        + " again with the same data directory. If a node could not run its crash reporter,"
                        + " CONSORT-H411 in that node's log says what to configure. ";
    }

    // ---- while this node is a member, or about to become one

    /**
     * Returns true if this node's crash report is in place, so that the members would receive it if this node died
     * right after its admission. Otherwise starts preparing the report, and runs {@code then} as soon as that is done.
     * Called before this node asks to be admitted.
     */
    public boolean isPrepared(Runnable then) {
        whenPrepared = then;
        if (!prepared && !writing) {
            write();
        }
        return prepared;
    }

    @Override
    public void joined(View view) {
        entered(view);
    }

    @Override
    public void viewInstalled(View view, View before, List<String> lost) {
        entered(view);
    }

    @Override
    public void epochBegan(View view, Cause cause) {
        // Forgets the recorded exclusions. A member in the new epoch has applied every decision of the previous epoch,
        // whose protocol can no longer report that it includes the member again.
        leftOut.clear();
        recordedLeftOut.clear();
        entered(view);
    }

    @Override
    public void protocolReplaced(View view) {
        entered(view);
    }

    /**
     * Updates the crash report after this member has entered a new view or epoch. Also checks the reports of dead
     * members again, because a dead member that was ahead of this member may no longer be ahead.
     */
    private void entered(View view) {
        if (view.number() != number) {
            number = view.number();
            leftOut.clear();
            recordedLeftOut.clear();
        }
        state.missing().entered(view);
        peers.members().forEach(this::checkContact);
        for (Member member : view.members()) {
            Optional.ofNullable(early.remove(member.id())).ifPresent(report -> accept(report, context.now()));
        }
        write();
    }

    /**
     * Records on disk that a joiner may have the group's state, so that this node would remember it after a crash.
     * Returns true once the record is written. Called before the joiner is admitted.
     */
    public boolean recordJoiner(Member joiner) {
        if (state.missing().add(joiner)) {
            write();
        }
        return recordedMissing.contains(joiner.id());
    }

    /**
     * Removes the record of a joiner that was not admitted after all. Otherwise this node would wait for the joiner
     * after a restart.
     */
    public void forget(MemberId joiner) {
        if (state.missing().forget(joiner)) {
            write();
        }
    }

    /**
     * Renews the crash reporter's message periodically, because the certificate that signed it may be replaced, and
     * immediately when the secrets change. Also retries a failed write of the last-view file. Called at every tick
     * while this node is a member.
     */
    public void renew(long nowNanos) {
        if (nowNanos >= nextRenewalNanos
                || securityVersion != context.security().version()) {
            write();
        }
    }

    /** See {@link org.consort.spi.protocol.ProtocolContext#recordExclusion}. */
    public boolean recordExclusion(Collection<MemberId> members) {
        if (leftOut.addAll(members)) {
            write();
        }
        return recordedLeftOut.containsAll(members);
    }

    /** See {@link org.consort.spi.protocol.BypassContext#includes}. */
    public void includes(MemberId member) {
        if (leftOut.remove(member)) {
            recordedLeftOut.remove(member);
            write();
        }
    }

    private void write() {
        InvariantViolation.check(!closed, "a member that has ended stores its last view");
        changed = true;
        if (writing) {
            return;
        }
        changed = false;
        writing = true;
        nextRenewalNanos = context.now() + RENEWAL_NANOS;
        securityVersion = context.security().version();
        Update update = update(report());
        GroupContext.GroupExecutors executors = context.executors();
        executors.records().execute(() -> {
            report(update);
            if (keepsFiles) {
                executors.storage().execute(() -> {
                    boolean done = closed || store(update.last());
                    context.execute(() -> written(update, done));
                });
            } else {
                context.execute(() -> written(update, true));
            }
        });
    }

    /** Returns the report that the other members would need if this member died now. */
    private CrashReport report() {
        View view = state.view();
        Set<Integer> ordinals = new HashSet<>();
        for (Member member : view.members()) {
            if (leftOut.contains(member.id())) {
                ordinals.add(member.ordinal());
            }
        }
        return new CrashReport(context.self(), state.epoch(), view.timeline(), view.number(), ordinals, false);
    }

    private Update update(CrashReport report) {
        needsReports = !state.isDurable() && state.view().policy() != View.Policy.LAST_SURVIVOR;
        List<String> addresses = new ArrayList<>();
        for (Member member : state.view().members()) {
            if (!member.id().equals(context.self())) {
                addresses.add(state.addressOf(member));
            }
        }
        // A member has no address on this transport if it was recovered over another transport.
        addresses.removeIf(String::isEmpty);
        byte[] message = new byte[0];
        try {
            byte[] content = report.write(new ByteWriter()).toBytes();
            message = state.mainPath().channel.crashReport(content).orElse(message);
        } catch (IllegalStateException e) {
            warnOnce("its crash report can't be signed: " + e.getMessage());
        }
        return new Update(
                Set.copyOf(leftOut),
                state.missing().ids(),
                new LastView(report, List.copyOf(state.otherNames()), addressesOfOthers(), Map.of()),
                addresses,
                message);
    }

    /** Returns the addresses of the other members, and of the former members that may still have the group's state. */
    private List<String> addressesOfOthers() {
        List<String> addresses = new ArrayList<>();
        for (Member member : state.view().members()) {
            if (!member.id().equals(context.self())) {
                addresses.addAll(MissingMembers.addressesOf(member));
            }
        }
        addresses.addAll(state.missing().addresses());
        return addresses;
    }

    /** Passes the new message to the crash reporter. If that fails, the reporter does not send an outdated report. */
    private void report(Update update) {
        try {
            if (update.addresses().isEmpty() || update.message().length == 0) {
                reporter.remove(key());
            } else {
                reporter.set(key(), update.addresses(), update.message());
            }
        } catch (IOException e) {
            // The message is kept, and the next reporter process will send it.
            warnOnce("its crash can't be reported: " + e.getMessage());
        } catch (IllegalArgumentException e) {
            reporter.remove(key());
            warnOnce("its crash can't be reported: " + e.getMessage());
        }
    }

    private String key() {
        return context.name() + " " + context.self();
    }

    /**
     * Writes the last-view file, or discards the old file if the write fails. Returns false if an outdated file remains
     * on disk, where it would mislead the other members after a crash.
     */
    private boolean store(LastView last) {
        try {
            file.write(last);
            unstored = false;
            return true;
        } catch (IOException e) {
            if (!unstored) {
                warn("the last view can't be saved in " + disk.where() + ": " + e);
            }
            unstored = true;
        }
        if (!file.hasWritten()) {
            return true;
        }
        try {
            file.discard();
            return true;
        } catch (IOException e) {
            LOG.warn(
                    "CONSORT-H412 group={} can't update the last-view file in {}: {}. Until it can, this"
                            + " member does not take part in view changes that exclude a silent member",
                    context.name(),
                    disk.where(),
                    e.toString());
            return false;
        }
    }

    private void warnOnce(String why) {
        if (!warned && needsReports) {
            warned = true;
            warn(why);
        }
    }

    private void warn(String why) {
        LOG.warn(
                "CONSORT-H411 group={} {}. If this node crashes, half of the members or fewer can't continue without it",
                context.name(),
                why);
    }

    private void written(Update update, boolean done) {
        if (done) {
            writing = false;
            if (unstored) {
                nextRenewalNanos = context.now() + RETRY_NANOS;
            }
            recordedMissing = update.missing();
            if (update.last().report().number() == number) {
                recordedLeftOut.addAll(update.leftOut());
                // A member that the protocol has included again during this write does not count as recorded, because
                // the next write may remove it from the report.
                recordedLeftOut.retainAll(leftOut);
            }
            if (changed) {
                write();
            }
            if (!prepared && context.isJoining()) {
                prepared = true;
                whenPrepared.run();
            }
        } else {
            context.environment()
                    .after(
                            RETRY_NANOS,
                            () -> context.execute(() -> {
                                writing = false;
                                write();
                            }));
        }
    }

    /**
     * Sends the other members this member's crash report, because this member is about to end while its process
     * continues.
     *
     * @param agreed whether the other members have agreed on a view without this member, so that none of them waits for
     *     the report
     * @param isHandedOver whether this member has requested that view. The other members then have all its entries, and
     *     need not wait for a node that may never return
     */
    public void announceEnd(boolean agreed, boolean isHandedOver) {
        CrashReport last = isHandedOver ? report() : markIfRetained(report());
        end = Optional.of(last);
        retained.neverEntered(peers.members().stream()
                .filter(Peer::hasNeverEntered)
                .map(peer -> peer.id.name())
                .toList());
        // Passes the report on to the next incarnation. That incarnation would otherwise announce the report on disk,
        // which states that no state is retained.
        if (!agreed || last.isRetained()) {
            context.notes().ended(last);
        }
        send(last, peers.members(), context.now());
        if (last.isRetained()) {
            Update update = update(last);
            // Without its transport, this member can't encode a new report. The previous report then stays in place,
            // because the other members still need it.
            if (update.message().length > 0) {
                context.executors().records().execute(() -> report(update));
            }
        }
    }

    private CrashReport markIfRetained(CrashReport last) {
        return retained.index() > 0 ? last.retained() : last;
    }

    /**
     * Announces that this node has given up joining. The members may already count it as a member, so the report states
     * that it has taken no part in the protocol.
     */
    public void announceGivingUp() {
        // No report is needed before the joiner has received the group's state, because no member counts it until then.
        state.findView().ifPresent(view -> {
            CrashReport last = markIfRetained(CrashReport.ofJoiner(context.self(), state.epoch(), view.timeline()));
            context.notes().ended(last);
            send(last, peers.all(), context.now());
            Update update = update(last);
            context.executors().records().execute(() -> report(update));
        });
    }

    /**
     * Sends or withdraws the crash report, and updates or deletes the last-view file. Called when this member has
     * ended.
     *
     * @param left whether the other members have agreed on a view without this member, or there are no other members.
     *     If not, they may be waiting for its report
     */
    public void close(boolean left) {
        // Keeps the last view if other members still have the group's state, because this node must get an answer from
        // them before it may bootstrap the group. If this node keeps the state, the view outdates their older copies.
        Optional<LastView> remembered = left && (!state.otherNames().isEmpty() || retained.index() > 0)
                ? end.map(last -> new LastView(last, List.copyOf(state.otherNames()), addressesOfOthers(), Map.of()))
                : Optional.empty();
        // The report is withdrawn only if this member was alone. Other members may have missed that this member has
        // left, and would wait for it.
        boolean isAlone = left && state.view().size() == 1;
        Optional<Update> ofProcess = end.filter(CrashReport::isRetained).map(last -> update(last.ofProcess()));
        ofProcess.ifPresent(update -> retained.isReportedAs(key()));
        context.executors().records().execute(() -> {
            if (isAlone) {
                reporter.remove(key());
            } else {
                reporter.send(key());
            }
            // Registers a new report for the process. If the process dies, its retained state is lost too, and no node
            // has to wait for that state.
            ofProcess.ifPresent(this::report);
        });
        closed = true;
        context.executors().storage().execute(() -> {
            if (keepsFiles && remembered.isPresent()) {
                store(remembered.get());
            }
            try {
                if (keepsFiles && left && remembered.isEmpty()) {
                    file.delete();
                } else {
                    file.close();
                }
            } catch (IOException e) {
                LOG.debug("group={} the last-view file can't be closed", context.name(), e);
            }
        });
    }
}
