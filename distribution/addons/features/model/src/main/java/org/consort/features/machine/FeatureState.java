package org.consort.features.machine;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.feature.BundleArtifact;
import org.consort.feature.Deployment;
import org.consort.feature.Deployment.Action;
import org.consort.feature.Deployment.Phase;
import org.consort.feature.FeatureDefinition;
import org.consort.feature.FeatureError;
import org.consort.feature.FeatureSet;
import org.consort.feature.MemberStatus;
import org.consort.models.ByteStreamReader;
import org.consort.models.DeclinedException;
import org.consort.models.SnapshotFormat;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.Timelines;
import org.consort.spi.feature.FeatureCodec;
import org.consort.spi.model.Snapshot;

/**
 * The replicated state: the group's features and their jars, the members that run them, the deployment in progress, and
 * the history.
 */
final class FeatureState {

    static final SnapshotFormat FORMAT = new SnapshotFormat(FeaturesFactory.NAME, 0x46454131);

    private static final int HISTORY_RECORDS = 256;

    private final SortedMap<MemberId, MemberStatus> statuses = new TreeMap<>();
    /** The signatures of the installed and the proposed features, by {@linkplain Signatures#subject subject}. */
    private final Map<FeatureDefinition, Signatures> signatures = new HashMap<>();

    private FeatureSet installed = FeatureSet.EMPTY;
    private Jars jars = Jars.EMPTY;
    private Optional<Rollout> rollout = Optional.empty();
    private List<Deployment> history = List.of();
    private List<Member> view = List.of();

    /**
     * True while features may be restored from a node's disk, in which case the newest features on any disk become the
     * group's features. It becomes false when the members start a change that an operator has submitted since
     * {@link #restartIndex}.
     */
    private boolean restorable = true;

    private long timeline;
    /** The log index of the most recent view before which the group may have lost deployments. */
    private long restartIndex;
    /**
     * The time of the view at {@code restartIndex}, in milliseconds. New revisions continue from this number, so they
     * exceed the lost revisions, which may still be on a node's disk.
     */
    private long restartMillis;

    /** The part of the state that users can query. Immutable. */
    record Summary(
            FeatureSet installed, Optional<Deployment> current, List<Deployment> history, List<MemberStatus> members) {

        static final Summary EMPTY = new Summary(FeatureSet.EMPTY, Optional.empty(), List.of(), List.of());
    }

    // ---- entries

    /**
     * Begins a deployment.
     *
     * @param signed the signatures of each feature of the proposal, in the same order
     * @throws DeclinedException if the deployment cannot begin
     */
    void propose(long index, MemberId submitter, Proposal proposal, List<Signatures> signed) {
        if (rollout.isPresent()) {
            Deployment other = rollout.get().describe();
            throw new DeclinedException(
                    FeatureError.IN_PROGRESS,
                    "deployment " + other.id() + " of " + other.feature() + ", submitted at " + other.submitter()
                            + ", is in progress: try again when it has ended");
        }
        FeatureSet proposed = proposal.action() == Action.RESTORE ? restored(proposal) : changed(proposal, submitter);
        if (proposal.action() != Action.REMOVE) {
            checkSize(proposed, proposal.limitBytes());
        }
        String label = proposed.get(proposal.name())
                .or(() -> installed.get(proposal.name()))
                .map(FeatureDefinition::id)
                .orElse(names(proposed));
        long missing = jars.missing(proposed).mapToLong(Jars.Chunk::length).sum();
        rollout = Optional.of(new Rollout(index, submitter, proposal, label, proposed, missing));
        for (int i = 0; i < signed.size(); i++) {
            sign(proposal.features().features().get(i), signed.get(i));
        }
    }

    /** Adds signatures to the installed features, unless the features have changed since the given revision. */
    void renew(long revision, List<Entries.Renewal> renewals) {
        if (revision == installed.revision()) {
            renewals.forEach(each -> installed.get(each.feature()).ifPresent(found -> sign(found, each.signatures())));
        }
    }

    private void sign(FeatureDefinition feature, Signatures added) {
        signatures.put(Signatures.subject(feature), signatures(feature).with(added));
    }

    private FeatureSet restored(Proposal proposal) {
        if (!wouldRestore(proposal.features())) {
            throw new DeclinedException(FeatureError.OUTDATED, "the group has newer features");
        }
        return proposal.features();
    }

    private FeatureSet changed(Proposal proposal, MemberId submitter) {
        String name = proposal.name();
        Optional<FeatureDefinition> previous = installed.get(name);
        if (proposal.action() == Action.INSTALL && previous.isPresent()) {
            throw new DeclinedException(
                    FeatureError.ALREADY_INSTALLED,
                    "feature " + previous.get().id() + " is installed already: use 'update' to replace it");
        }
        if (proposal.action() != Action.INSTALL && previous.isEmpty()) {
            throw new DeclinedException(
                    FeatureError.NOT_INSTALLED,
                    "feature '" + name + "' is not installed; the group has " + names(installed));
        }
        Optional<FeatureDefinition> next = proposal.features()
                .get(name)
                .map(feature -> proposal.keepsWhere() && previous.isPresent()
                        ? feature.withWhere(previous.get().where())
                        : feature)
                .map(feature -> feature.withSubmitter(submitter.name()));
        checkMembers(next);
        Stream<FeatureDefinition> others =
                installed.features().stream().filter(each -> !each.name().equals(name));
        return new FeatureSet(
                Math.max(installed.revision(), restartMillis) + 1,
                Stream.concat(others, next.stream()).toList());
    }

    /**
     * Rejects the change if no member can run features, or if the new version selects no member. A version that no
     * member runs cannot be checked, and usually its condition contains a typo.
     */
    private void checkMembers(Optional<FeatureDefinition> feature) {
        if (runners().findAny().isEmpty()) {
            throw new DeclinedException(
                    FeatureError.NO_MEMBER_SELECTED,
                    "no member can run features yet: 'consort status' at a container of the group shows why");
        }
        if (feature.isPresent() && runners().noneMatch(feature.get()::selects)) {
            throw new DeclinedException(
                    FeatureError.NO_MEMBER_SELECTED,
                    "'" + feature.get().where() + "' selects no member; their properties are "
                            + runners()
                                    .map(member -> member.name() + " " + member.properties())
                                    .collect(Collectors.joining(", ")));
        }
    }

    /**
     * Rejects the change if the group would have too many features, or its jars would exceed the limit. The jars of the
     * previous version count too, because the group keeps them until the commit or rollback.
     */
    private void checkSize(FeatureSet proposed, long limitBytes) {
        Map<String, Integer> sizes = new HashMap<>();
        for (BundleArtifact bundle : Stream.concat(installed.bundles().stream(), proposed.bundles().stream())
                .toList()) {
            if (sizes.computeIfAbsent(bundle.sha256(), digest -> bundle.sizeBytes()) != bundle.sizeBytes()) {
                throw new MalformedException("two sizes for the digest of " + bundle.id());
            }
        }
        long bytes = sizes.values().stream().mapToLong(Integer::longValue).sum();
        if (bytes > limitBytes) {
            throw new DeclinedException(
                    FeatureError.LIMIT,
                    "the group's bundles would take " + bytes
                            + " bytes of each member's heap, and the memory budget, or features.limit.bytes, allows "
                            + limitBytes
                            + ": remove a feature, or give all members more memory");
        }
        if (proposed.features().size() > FeatureSet.MAX_FEATURES) {
            throw new DeclinedException(
                    FeatureError.LIMIT,
                    "a group can have " + FeatureSet.MAX_FEATURES + " features: remove one, or merge several");
        }
    }

    private static String names(FeatureSet set) {
        return set.features().isEmpty()
                ? "no features"
                : set.features().stream().map(FeatureDefinition::name).collect(Collectors.joining(", "));
    }

    /**
     * Appends a chunk if it is the next expected chunk of the transfer, and ignores it otherwise. If the submission of
     * a chunk fails, the submitter also resends the later chunks.
     */
    void append(Rollout transfer, Jars.Chunk chunk, byte[] bytes, long index) {
        if (transfer.phase() == Phase.TRANSFERRING
                && jars.missing(transfer.proposed()).findFirst().equals(Optional.of(chunk))) {
            jars = jars.append(chunk.sha256(), bytes);
            transfer.transferred(bytes.length, index);
        }
    }

    void report(MemberId member, Report report) {
        Task task = report.task();
        // Ignore a report for an outdated revision. If a deployment committed before a joiner's report was delivered,
        // the joiner must also apply that commit before it is ready.
        if (task.operation() == Task.Operation.COMMIT
                && task.revision() == installed.revision()
                && member(member).isPresent()) {
            statuses.put(member, new MemberStatus(member, task.revision(), report.problem()));
        }
        rollout.ifPresent(current -> current.reported(member, report));
    }

    /**
     * Ends a round that has timed out. A member that has not applied the commit or rollback in time is not ready until
     * it reports that it has applied it.
     */
    void expire(long round) {
        for (MemberId member : rollout.map(current -> current.expired(round)).orElse(List.of())) {
            statuses.put(member, new MemberStatus(member, installed.revision(), Rollout.NO_ANSWER));
        }
    }

    void withdraw(MemberId member) {
        statuses.remove(member);
        rollout.ifPresent(current -> current.left(member));
    }

    void viewChanged(View next) {
        if (Timelines.restartsAfter(next, timeline)) {
            restorable = true;
            restartIndex = next.index();
            restartMillis = Timelines.startMillis(next.timeline());
        }
        timeline = next.timeline();
        view = next.members();
        statuses.keySet().stream()
                .filter(member -> !next.contains(member))
                .toList()
                .forEach(this::withdraw);
        rollout.filter(current -> !next.contains(current.submitter())).ifPresent(Rollout::submitterLeft);
    }

    /**
     * Advances the current deployment as far as the entries up to this index allow.
     *
     * @param ended receives the deployment if it ends
     */
    void advance(long index, Consumer<Deployment> ended) {
        while (rollout.isPresent() && rollout.get().advance(participants(rollout.get()), index)) {
            Rollout current = rollout.get();
            switch (current.phase()) {
                case STARTING -> restorable &= current.action() == Action.RESTORE || current.id() < restartIndex;
                case COMMITTING -> installed = current.proposed();
                case COMMITTED, ROLLED_BACK -> ended.accept(end(current));
                default -> {}
            }
        }
    }

    private Deployment end(Rollout current) {
        rollout = Optional.empty();
        jars = jars.retain(installed);
        signatures.keySet().retainAll(known().map(Signatures::subject).toList());
        Deployment result = current.describe();
        if (!result.dryRun()) {
            List<Deployment> longer = new ArrayList<>(history);
            longer.add(result);
            history = List.copyOf(longer.subList(Math.max(0, longer.size() - HISTORY_RECORDS), longer.size()));
        }
        return result;
    }

    private List<Rollout.Participant> participants(Rollout current) {
        return runners()
                .map(member -> Rollout.Participant.of(
                        member.id(),
                        !installed.runBy(member).equals(current.proposed().runBy(member)),
                        current.canBeVerifiedBy(member)))
                .toList();
    }

    /** Returns the members that have a feature runtime, oldest first. */
    private Stream<Member> runners() {
        return view.stream().filter(member -> statuses.containsKey(member.id()));
    }

    // ---- queries

    FeatureSet installed() {
        return installed;
    }

    Signatures signatures(FeatureDefinition feature) {
        return signatures.getOrDefault(Signatures.subject(feature), Signatures.NONE);
    }

    /** Returns the installed features, followed by the proposed features. */
    private Stream<FeatureDefinition> known() {
        return Stream.concat(
                installed.features().stream(), rollout.stream().flatMap(each -> each.proposed().features().stream()));
    }

    Jars jars() {
        return jars;
    }

    Optional<Rollout> rollout() {
        return rollout;
    }

    /** Returns the member of the current view with this ID, if any. */
    Optional<Member> member(MemberId id) {
        return view.stream().filter(member -> member.id().equals(id)).findFirst();
    }

    Optional<MemberStatus> status(MemberId member) {
        return Optional.ofNullable(statuses.get(member));
    }

    boolean isRestorable() {
        return restorable;
    }

    /** Returns true if the given features, which were read from a node's disk, should replace the group's features. */
    boolean wouldRestore(FeatureSet stored) {
        return restorable && stored.revision() > installed.revision();
    }

    Summary summary() {
        List<MemberStatus> members =
                view.stream().flatMap(member -> status(member.id()).stream()).toList();
        return new Summary(installed, rollout.map(Rollout::describe), history, members);
    }

    // ---- snapshots

    Snapshot capture() {
        ByteWriter out = new ByteWriter();
        FeatureCodec.write(out, installed);
        out.putFlag(restorable).putLong(timeline).putLong(restartIndex).putLong(restartMillis);
        out.putList(
                statuses.values(),
                (to, each) -> to.putId(each.member()).putLong(each.revision()).putText(each.problem()));
        out.putList(history, FeatureState::write);
        out.putFlag(rollout.isPresent());
        rollout.ifPresent(current -> current.write(out));
        known().forEach(feature -> signatures(feature).write(out));
        Jars captured = jars;
        return stream -> FORMAT.write(stream, to -> {
            to.putSection(out.buffer());
            captured.write(to);
        });
    }

    static FeatureState read(ByteStreamReader stream) throws IOException {
        ByteReader in = stream.getSection(SnapshotFormat.ANY_LENGTH);
        FeatureState read = new FeatureState();
        read.installed = FeatureCodec.read(in);
        read.restorable = in.getFlag();
        read.timeline = in.getLong();
        read.restartIndex = in.getCounter();
        read.restartMillis = in.getCounter();
        in.getList(Integer.MAX_VALUE, from -> new MemberStatus(from.getId(), from.getLong(), from.getText()))
                .forEach(status -> read.statuses.put(status.member(), status));
        read.history = List.copyOf(in.getList(HISTORY_RECORDS, FeatureState::readDeployment));
        read.rollout = in.getFlag() ? Optional.of(Rollout.read(in)) : Optional.empty();
        read.known().forEach(feature -> read.sign(feature, Signatures.read(in)));
        in.atEnd();
        read.jars = Jars.read(stream);
        return read;
    }

    private static void write(ByteWriter out, Deployment record) {
        out.putLong(record.id()).putByte(record.action().ordinal());
        out.putText(record.feature()).putText(record.submitter());
        out.putLong(record.time().toEpochMilli()).putFlag(record.dryRun());
        out.putByte(record.phase().ordinal());
        out.putLong(record.transferredBytes()).putLong(record.totalBytes()).putText(record.reason());
        out.putList(
                record.members(),
                (to, each) ->
                        to.putText(each.member()).putByte(each.step().ordinal()).putText(each.problem()));
    }

    private static Deployment readDeployment(ByteReader in) {
        return new Deployment(
                in.getCounter(),
                Entries.constant(in, Action.values()),
                in.getText(),
                in.getText(),
                Instant.ofEpochMilli(in.getLong()),
                in.getFlag(),
                Entries.constant(in, Phase.values()),
                in.getCounter(),
                in.getCounter(),
                in.getText(),
                in.getList(
                        Integer.MAX_VALUE,
                        from -> new Deployment.MemberResult(
                                from.getText(), Entries.constant(from, Deployment.Step.values()), from.getText())));
    }
}
