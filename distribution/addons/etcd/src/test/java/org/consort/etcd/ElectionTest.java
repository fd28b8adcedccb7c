package org.consort.etcd;

import static org.consort.etcd.TestClient.assertFails;
import static org.consort.etcd.TestClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import java.util.stream.IntStream;
import org.consort.etcd.proto.AcquireRequest;
import org.consort.etcd.proto.CampaignResponse;
import org.consort.etcd.proto.Event;
import org.consort.etcd.proto.LeaderKey;
import org.consort.etcd.proto.LeaderRequest;
import org.consort.etcd.proto.LeaderResponse;
import org.consort.etcd.proto.LeaseRequest;
import org.consort.etcd.proto.LeaseResponse;
import org.consort.etcd.proto.LockResponse;
import org.consort.etcd.proto.ProclaimRequest;
import org.consort.etcd.proto.UnlockRequest;
import org.consort.etcd.proto.WatchCreateRequest;
import org.consort.etcd.proto.WatchRequest;
import org.consort.etcd.proto.WatchResponse;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests locks, elections, and the leases that they depend on. */
class ElectionTest extends ThreeServers {

    private TestClient.Exchange<WatchResponse> keys;

    @BeforeEach
    void watch_the_candidates() {
        WatchCreateRequest.Builder prefix =
                WatchCreateRequest.newBuilder().setKey(bytes("n/")).setRangeEnd(bytes("n0"));
        keys = clients.get(2).watchStream().send(WatchRequest.newBuilder().setCreateRequest(prefix));
        keys.next();
    }

    @Test
    void lock_is_granted_to_waiters_in_order_and_only_after_its_release() {
        LockResponse first = lock(a, a.grant(60)).next();
        long secondLease = b.grant(60);
        TestClient.Exchange<LockResponse> second = lock(b, secondLease);
        TestClient.Exchange<LockResponse> third = lock(a, a.grant(60));

        a.call("v3lockpb.Lock/Unlock", UnlockRequest.newBuilder().setKey(first.getKey()));
        assertTrue(second.next().getHeader().getRevision() >= nextDeletion());
        b.revoke(secondLease);
        assertTrue(third.next().getHeader().getRevision() >= nextDeletion());
    }

    @Test
    void cancelled_lock_call_is_removed_from_the_queue() {
        lock(a, a.grant(60)).next();

        lock(b, b.grant(600)).cancel();

        nextDeletion();
        assertEquals(1, a.range(TestClient.rangeOf("n/", "n0")).getCount());
    }

    @Test
    void cancelling_a_second_lock_call_by_the_holder_does_not_release_the_lock() {
        long lease = a.grant(60);
        lock(a, lease).next();
        consort.pause("b");
        consort.pause("c");

        var second = a.open("v3lockpb.Lock/Lock", LockResponse.getDefaultInstance())
                .send(AcquireRequest.newBuilder().setName(TestClient.bytes("n")).setLease(lease))
                .halfClose();
        // Make a round trip after each step, to be sure that the server has processed the step.
        a.range(TestClient.rangeOf("k", "").setSerializable(true));
        second.cancel();
        a.range(TestClient.rangeOf("k", "").setSerializable(true));
        consort.resume("b");
        consort.resume("c");

        a.put("k", "follows the second call");
        a.put("k", "follows its withdrawal");
        assertEquals(2, a.range(TestClient.rangeOf("n/", "n0")).getKvs(0).getVersion());
    }

    @Test
    void waiter_whose_lease_was_revoked_does_not_get_the_lock() {
        long holder = a.grant(60);
        lock(a, holder).next();
        long lease = b.grant(60);
        TestClient.Exchange<LockResponse> waiter = lock(b, lease);

        b.revoke(lease);
        a.revoke(holder);

        assertEquals(
                "mutex: session is expired",
                assertThrows(StatusRuntimeException.class, waiter::next)
                        .getStatus()
                        .getDescription());
    }

    @Test
    void election_observer_sees_the_leaders_initial_and_proclaimed_values_and_then_the_next_leader() {
        LeaderKey first = campaign(a, "one").next().getLeader();
        TestClient.Exchange<LeaderResponse> observer = b.open(
                        "v3electionpb.Election/Observe", LeaderResponse.getDefaultInstance())
                .send(LeaderRequest.newBuilder().setName(bytes("n")))
                .halfClose();
        assertEquals(bytes("one"), observer.next().getKv().getValue());
        TestClient.Exchange<CampaignResponse> second = campaign(b, "three");
        ProclaimRequest.Builder proclaim =
                ProclaimRequest.newBuilder().setLeader(first).setValue(bytes("two"));

        a.call("v3electionpb.Election/Proclaim", proclaim);
        a.call("v3electionpb.Election/Resign", proclaim);

        assertEquals(bytes("two"), observer.next().getKv().getValue());
        assertEquals(second.next().getLeader().getKey(), observer.next().getKv().getKey());
        assertThrows(StatusRuntimeException.class, () -> a.call("v3electionpb.Election/Proclaim", proclaim));
    }

    @Test
    void lease_can_be_renewed_at_any_member_until_it_expires() {
        long lease = a.grant(2);
        lock(a, lease).next();
        TestClient.Exchange<LeaseResponse> renewals =
                b.open("etcdserverpb.Lease/LeaseKeepAlive", LeaseResponse.getDefaultInstance());
        LeaseRequest.Builder request = LeaseRequest.newBuilder().setID(lease);
        IntStream.range(0, 600).forEach(i -> renewals.send(request));
        IntStream.range(0, 600).forEach(i -> assertEquals(2, renewals.next().getTTL()));

        nextDeletion();

        assertEquals(0, renewals.send(request).halfClose().next().getTTL());
        assertTrue(assertThrows(StatusRuntimeException.class, renewals::next)
                .getStatus()
                .isOk());
        assertFails(EtcdError.LEASE_NOT_FOUND, () -> a.revoke(lease));
    }

    /** Starts a lock call, and returns as soon as the caller's key is in the lock's queue. */
    private TestClient.Exchange<LockResponse> lock(TestClient client, long lease) {
        AcquireRequest.Builder request =
                AcquireRequest.newBuilder().setName(bytes("n")).setLease(lease);
        TestClient.Exchange<LockResponse> call = client.open("v3lockpb.Lock/Lock", LockResponse.getDefaultInstance())
                .send(request)
                .halfClose();
        assertEquals(lease, keys.next().getEvents(0).getKv().getLease());
        return call;
    }

    private TestClient.Exchange<CampaignResponse> campaign(TestClient client, String value) {
        AcquireRequest.Builder request = AcquireRequest.newBuilder()
                .setName(bytes("n"))
                .setLease(client.grant(60))
                .setValue(bytes(value));
        return client.open("v3electionpb.Election/Campaign", CampaignResponse.getDefaultInstance())
                .send(request)
                .halfClose();
    }

    private long nextDeletion() {
        Event event = keys.next().getEvents(0);
        assertEquals(Event.Type.DELETE, event.getType());
        return event.getKv().getModRevision();
    }
}
