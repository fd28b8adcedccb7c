package org.consort.host.member;

import org.consort.host.admission.copies.RemainingCopies;
import org.consort.host.durable.storage.LogStorage;
import org.consort.host.kernel.membership.Membership;
import org.consort.host.kernel.peers.FrameSender;

/** Gives tests in other packages access to the package-private parts of a member. */
public final class MemberParts {

    private MemberParts() {}

    public static FrameSender sender(LocalMember of) {
        return of.parts.sender;
    }

    public static LogStorage storage(LocalMember of) {
        return of.parts.storage;
    }

    public static Membership membership(LocalMember of) {
        return of.parts.membership;
    }

    public static RemainingCopies remainingCopies(LocalMember of) {
        return of.remainingCopies();
    }
}
