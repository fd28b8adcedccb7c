package org.consort.equilibrium;

/** The reason why a request was rejected. A rejected request has had no effect. */
public enum AgreementError implements org.consort.ErrorCode {
    /** There is no agreement of this name, or it was dropped. */
    NO_SUCH_AGREEMENT,
    /** The existing agreement has a different kind or a different tolerance ε than the request specifies. */
    KIND_MISMATCH,
    /**
     * There is nothing to freeze: nothing was proposed, or all members that contributed to an {@link Average} have
     * left.
     */
    NO_VALUE,
    /**
     * A freeze timed out although new proposals were held back: a move function does not converge, or the members'
     * messages are lost.
     */
    NOT_SETTLED,
    /** The move function of the agreement is not registered at this node. */
    NO_SUCH_FUNCTION,
    /** The proposal would make the map larger than {@link MaxMap#MAX_VALUE_BYTES}, or than the memory budget allows. */
    TOO_LARGE,
    /** The maximum number of agreements is reached. */
    LIMIT,
    /** The entry is invalid: it came from another version of Consort, or from an attacker. */
    MALFORMED
}
