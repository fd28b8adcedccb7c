/**
 * A rotating token: the members take turns to number their own blocks. An example of a protocol without a leader.
 *
 * <p>Read {@link com.example.token.TokenRing} first.
 */
package com.example.token;
