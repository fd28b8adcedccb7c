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
 * The members without which the group continued, and which may still have its state: their end is not known. Group's
 * thread.
 */
public final class MissingMembers {

    private static final int LIMIT = 64;

    private final Peers peers;
    private final Map<MemberId, List<String>> addresses = new LinkedHashMap<>();
    /** Names of those that the group had left out before this node joined. */
    private final Set<String> earlier = new TreeSet<>();

    private List<Member> lastMembers = List.of();

    public MissingMembers(Peers peers) {
        this.peers = peers;
    }

    /** A member that is no longer in the view is missing, unless it is known to have crashed. */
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

    /** Returns false if the member was missing already. */
    public boolean add(Member member) {
        return addresses.put(member.id(), addressesOf(member)) == null;
    }

    /** Its crash is reported. Returns false if it was not missing. */
    public boolean crashed(MemberId id) {
        return addresses.keySet().removeIf(known -> known.equals(id) || id.succeeds(known)) | earlier.remove(id.name());
    }

    /** A node was not admitted after all. Returns false if it was not missing. */
    public boolean forget(MemberId joiner) {
        return addresses.remove(joiner) != null;
    }

    /** Adds the missing members that the sponsor knows of. */
    public void learn(List<String> names) {
        earlier.clear();
        names.stream().limit(LIMIT).forEach(earlier::add);
    }

    public Set<MemberId> ids() {
        return Set.copyOf(addresses.keySet());
    }

    /** In alphabetical order. */
    public List<String> names() {
        Set<String> names = new TreeSet<>(earlier);
        addresses.keySet().forEach(id -> names.add(id.name()));
        return List.copyOf(names);
    }

    /** As far as they are known. */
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
