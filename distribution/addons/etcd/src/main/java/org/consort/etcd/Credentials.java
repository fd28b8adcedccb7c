package org.consort.etcd;

import java.time.Instant;

/**
 * The credentials that a client has presented.
 *
 * @param token the client's token; empty if it sent none
 * @param commonName the common name in the client's verified certificate; empty if it has no certificate
 * @param isTrusted whether the client has all permissions as long as nobody has to log in
 * @param shownAt the time at which the call began. Expiry is checked against this time, so a token does not expire
 *     during a call
 */
record Credentials(String token, String commonName, boolean isTrusted, Instant shownAt) {

    private static final String BEARER = "Bearer ";

    Credentials {
        token = token.startsWith(BEARER) ? token.substring(BEARER.length()) : token;
    }

    /** Returns a description that omits the authentication token. */
    @Override
    public String toString() {
        return "Credentials[" + commonName + "]";
    }
}
