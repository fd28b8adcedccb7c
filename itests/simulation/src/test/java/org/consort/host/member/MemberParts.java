package org.consort.host.member;

import org.consort.host.admission.copies.RemainingCopies;

/** Gives tests in other packages access to the package-private parts of a member. */
public final class MemberParts {

    private MemberParts() {}

    public static RemainingCopies remainingCopies(LocalMember of) {
        return of.remainingCopies();
    }
}
