package org.consort.host.member;

import org.consort.host.admission.copies.RemainingCopies;

/** Gives tests in other packages the parts that a member does not publish. */
public final class MemberParts {

    private MemberParts() {}

    public static RemainingCopies remainingCopies(LocalMember of) {
        return of.remainingCopies();
    }
}
