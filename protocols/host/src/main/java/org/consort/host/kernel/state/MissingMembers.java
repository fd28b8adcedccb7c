package org.consort.host.kernel.state;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.base.network.TransportAddress;
import org.consort.host.kernel.peers.Peer;
import org.consort.host.kernel.peers.Peers;

/**
 * Tracks the former members that the group has continued without, and that may still have its state because they are
 * not known to have ended. Used on the group's thread.
 */
public final class MissingMembers {

    private static final int LIMIT = 64;

    private final Peers peers;
    private final Map<MemberId, List<String>> addresses = new LinkedHashMap<>();
    /** The names of the members that were already missing before this node joined. */
    private final Set<String> earlier = new TreeSet<>();

    private List<Member> lastMembers = List.of();

    public MissingMembers(Peers peers) {
        this.peers = peers;
    }

    /**
     * Updates the set for a new view. A member that is no longer in the view becomes missing, unless it is known to
     * have crashed.
     */
    public void entered(View view) {
        for (Member member : lastMembers) {
            Peer peer = peers.find(member.id());
            if (!view.contains(member.id()) && (peer == null || !peer.hasCrashed())) {
                add(member);
            }
        }
        addresses.keySet().removeIf(id -> view.member(id.name()).isPresent());
        earlier.removeIf(name -> view.member(name).isPresent());
        while (addresses.size() > LIMIT) {
            addresses.remove(addresses.keySet().iterator().next());
        }
        lastMembers = view.members();
    }

    /** Adds a member as missing. Returns false if it was already missing. */
    public boolean add(Member member) {
        return addresses.put(member.id(), addressesOf(member)) == null;
    }

    /** Removes a member whose crash was reported. Returns false if it was not missing. */
    public boolean crashed(MemberId id) {
        return addresses.keySet().removeIf(known -> known.equals(id) || id.succeeds(known)) | earlier.remove(id.name());
    }

    /** Removes a joiner that was not admitted after all. Returns false if it was not missing. */
    public boolean forget(MemberId joiner) {
        return addresses.remove(joiner) != null;
    }

    /** Sets the names of the missing members that this node's sponsor has reported. */
    public void learn(List<String> names) {
        earlier.clear();
        names.stream().limit(LIMIT).forEach(earlier::add);
    }

    public Set<MemberId> ids() {
        return Set.copyOf(addresses.keySet());
    }

    /** Returns the names of all missing members, in alphabetical order. */
    public List<String> names() {
        Set<String> names = new TreeSet<>(earlier);
        addresses.keySet().forEach(id -> names.add(id.name()));
        return List.copyOf(names);
    }

    /** Returns the addresses of the missing members, as far as they are known. */
    public List<String> addresses() {
        List<String> all = new ArrayList<>();
        addresses.values().forEach(all::addAll);
        return all;
    }

    public static List<String> addressesOf(Member member) {
        return TransportAddress.of(member).stream()
                .map(TransportAddress::toString)
                .toList();
    }
}
