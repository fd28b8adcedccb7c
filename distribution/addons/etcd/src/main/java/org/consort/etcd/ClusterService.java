package org.consort.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.VoterId;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.TableInfo;
import org.consort.etcd.proto.AlarmRequest;
import org.consort.etcd.proto.ClusterMember;
import org.consort.etcd.proto.EmptyResponse;
import org.consort.etcd.proto.HashResponse;
import org.consort.etcd.proto.MemberListRequest;
import org.consort.etcd.proto.MemberListResponse;
import org.consort.etcd.proto.ResponseHeader;
import org.consort.etcd.proto.RevisionRequest;
import org.consort.etcd.proto.StatusResponse;
import org.jspecify.annotations.Nullable;

/**
 * Implements etcd's {@code Cluster} and {@code Maintenance} services. The cluster's members are the members of the
 * group's view, plus the voters that are missing from the view.
 */
final class ClusterService {

    /**
     * The etcd version that the server reports. Clients enable features based on it, and they trust progress
     * notifications from 3.5.13 on. kubeadm requires 3.5.24.
     */
    static final String VERSION = "3.5.24";

    static final String CLUSTER_VERSION = "3.5.0";

    private final Store store;
    private final boolean isRestricted;
    private final Executor readers;
    private CompletableFuture<?> announcement = completedFuture(0);

    private @Nullable View announcedIn;

    ClusterService(Store store, boolean isRestricted, Executor readers) {
        this.isRestricted = isRestricted;
        this.store = store;
        this.readers = readers;
    }

    /**
     * Stores this node's client URL in the database for the other members, unless it is already stored. It writes the
     * URL only once per view, so that two servers on one node do not keep overwriting each other's URL. A failed write
     * is retried by a later invocation. Must be called on the event loop.
     */
    void announce(String url) {
        String name = store.group().self().name();
        if (store.group().state() == Group.State.ACTIVE && announcement.isDone()) {
            boolean isAnnounced = store.view().equals(announcedIn)
                    && !announcement.isCompletedExceptionally()
                    && urlOf(name).isPresent();
            announcedIn = store.view();
            announcement = markAsRestricted()
                    .thenCompose(marked -> isAnnounced || urlOf(name).equals(Optional.of(url))
                            ? completedFuture(0L)
                            : store.withTables(() -> store.database()
                                    .put(Store.MEMBERS, keyOf(name), url.getBytes(StandardCharsets.UTF_8))));
        }
    }

    /**
     * If access is restricted, creates an empty row of users unless the row exists. Consort's HTTP API protects any
     * table that has a row of users, even an empty row.
     */
    private CompletableFuture<Long> markAsRestricted() {
        return isRestricted && store.database().get(Store.AUTH, store.authKey()).isEmpty()
                ? store.withTables(() -> store.database().putIfRevision(Store.AUTH, store.authKey(), 0, new byte[0]))
                : completedFuture(0L);
    }

    CompletableFuture<MemberListResponse> members(MemberListRequest request) {
        CompletableFuture<?> current = request.getLinearizable() ? store.group().readPoint() : completedFuture(0);
        return current.thenApply(done -> {
            MemberListResponse.Builder response =
                    MemberListResponse.newBuilder().setHeader(store.header());
            View view = store.view();
            List<VoterId> voters = store.group().status().voters();
            Stream.concat(
                            view.members().stream().map(Member::name),
                            voters.stream().map(VoterId::name))
                    .distinct()
                    .forEach(name -> {
                        ClusterMember.Builder each = response.addMembersBuilder()
                                .setID(Store.memberId(name))
                                .setName(name)
                                .setIsLearner(view.member(name)
                                        .filter(member -> isLearner(member, voters))
                                        .isPresent());
                        view.member(name)
                                .map(Member::addresses)
                                .orElse(Map.of())
                                .forEach((transport, address) -> each.addPeerURLs(transport + "://" + address));
                        urlOf(name).ifPresent(each::addClientURLs);
                    });
            return response.build();
        });
    }

    /**
     * Returns true if the member is not a voter. A voter is identified by its disk, not only by its name. In an
     * in-memory group, the list of voters is empty and every member votes.
     */
    static boolean isLearner(Member member, List<VoterId> voters) {
        return !voters.isEmpty() && !voters.contains(VoterId.of(member));
    }

    /** Returns true if this node is a learner. */
    static boolean isLearner(Store store) {
        return store.view()
                .member(store.group().self().name())
                .filter(self -> isLearner(self, store.group().status().voters()))
                .isPresent();
    }

    CompletableFuture<StatusResponse> status() {
        return completedFuture(store.group().status()).thenApply(status -> {
            ResponseHeader header = store.header();
            long bytes = Optional.ofNullable(store.database().tables().get(store.table()))
                    .map(TableInfo::bytes)
                    .orElse(0L);
            StatusResponse.Builder response = StatusResponse.newBuilder()
                    .setHeader(header)
                    .setVersion(VERSION)
                    .setIsLearner(isLearner(store))
                    .setDbSize(bytes)
                    .setDbSizeInUse(bytes)
                    .setRaftTerm(header.getRaftTerm())
                    .setRaftIndex(header.getRevision())
                    .setRaftAppliedIndex(header.getRevision());
            status.leader()
                    .filter(leader -> !store.awaitsFirstMajority())
                    .map(MemberId::name)
                    .ifPresentOrElse(
                            name -> response.setLeader(Store.memberId(name)),
                            () -> response.addErrors(EtcdError.NO_LEADER.text()));
            return response.build();
        });
    }

    /**
     * Answers a request to list or clear alarms with an empty response. This server never raises an alarm, because a
     * full table accepts writes again as soon as it has room.
     */
    CompletableFuture<EmptyResponse> alarm(AlarmRequest request) {
        if (request.getAction() != AlarmRequest.Action.GET && request.getAction() != AlarmRequest.Action.DEACTIVATE) {
            throw EtcdError.own(
                    Status.UNIMPLEMENTED,
                    "alarms can't be raised; to stop writes, revoke the permissions of the users");
        }
        return completedFuture(store.emptyResponse());
    }

    /**
     * Only checks that the client is root. There is nothing to defragment, because compaction already frees the memory.
     */
    CompletableFuture<EmptyResponse> defragment(Credentials client) {
        return store.authorize(client, Access::checkRoot).thenApply(users -> store.emptyResponse());
    }

    /**
     * Returns a hash of all rows at a revision. Members that have the same rows at that revision return the same hash.
     */
    CompletableFuture<HashResponse> hash(Credentials client, RevisionRequest request) {
        Store.Read all = new Store.Read(KeyRange.all(), Math.max(0, request.getRevision()), Integer.MAX_VALUE, false);
        return store.authorize(client, Access::checkRoot)
                .thenCompose(users -> store.read(client, all, readers, this::hashOf));
    }

    private HashResponse hashOf(Store.Found found) {
        CRC32C hash = new CRC32C();
        found.range().rows().forEach(row -> hash.update(Rows.keyValue(row).toByteArray()));
        long compacted = store.compactRevision();
        return HashResponse.newBuilder()
                .setHeader(store.header(found.revision()))
                .setHash((int) hash.getValue())
                .setCompactRevision(compacted == 0 ? -1 : compacted)
                .build();
    }

    private Optional<String> urlOf(String member) {
        return store.database().get(Store.MEMBERS, keyOf(member)).map(Row::text);
    }

    private Key keyOf(String member) {
        return Key.of(store.table() + "/" + member);
    }
}
