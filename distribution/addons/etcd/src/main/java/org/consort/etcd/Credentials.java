package org.consort.etcd;

import java.time.Instant;

/**
 * The credentials that a client has presented.
 *
 * @param token empty if it has sent none
 * @param commonName of its verified certificate; empty if it has none
 * @param shownAt when the call began. A token does not expire during a call
 */
record Credentials(String token, String commonName, Instant shownAt) {

    private static final String BEARER = "Bearer ";

    Credentials {
        token = token.startsWith(BEARER) ? token.substring(BEARER.length()) : token;
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return "Credentials[" + commonName + "]";
    }
}
