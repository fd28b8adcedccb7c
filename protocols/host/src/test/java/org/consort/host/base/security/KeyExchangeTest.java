package org.consort.host.base.security;

import static org.consort.SecurityLevel.AUTHENTICATED;
import static org.consort.SecurityLevel.ENCRYPTED;
import static org.consort.SecurityLevel.NONE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consort.SecurityLevel;
import org.consort.host.base.security.TestKeyExchange.Change;
import org.consort.host.base.security.TestKeyExchange.End;
import org.consort.host.base.security.TestKeyExchange.Token;
import org.consort.spi.transport.LinkAuthenticator;
import org.consort.spi.transport.LinkAuthenticator.Denied;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two ends with the same secret derive the same key. A modified, replayed or reflected token fails the exchange. */
class KeyExchangeTest {

    private static final String SECRET = "the secret that both ends of it know";
    private static final String GROUP = "g";

    private final End a = end(GROUP, SECRET);
    private final End b = end(GROUP, SECRET);

    private static End end(String group, String secret, String... members) {
        return new End(TestKeyExchange.policy(group, ENCRYPTED, ENCRYPTED, secret, members));
    }

    private static void denied(End dialling, End accepting, Change change, String what) {
        assertThrows(Denied.class, () -> TestKeyExchange.between(dialling, accepting, change), what);
        assertTrue(dialling.key.isEmpty() && accepting.key.isEmpty(), what);
    }

    private static void denied(End dialling, End accepting) {
        denied(dialling, accepting, (token, bytes) -> bytes, "unchanged");
    }

    @Test
    void both_ends_derive_the_same_key_and_each_link_gets_a_different_key() throws Denied {
        Set<String> keys = new HashSet<>();
        for (int i = 0; i < 200; i++) {
            TestKeyExchange.between(a, b);
            assertArrayEquals(a.key.orElseThrow(), b.key.orElseThrow());
            assertEquals(KeyExchange.KEY_BYTES, a.key.orElseThrow().length);
            keys.add(HexFormat.of().formatHex(a.key.orElseThrow()));
        }
        assertEquals(200, keys.size());
    }

    @Test
    void peer_with_a_different_secret_or_group_is_denied() {
        denied(end(GROUP, SECRET + "!"), b);
        denied(end("h", SECRET), b);
    }

    @Test
    void node_that_is_not_in_the_member_list_is_denied_by_either_end() throws Denied {
        denied(a, end(GROUP, SECRET, "b", "c"));
        denied(end(GROUP, SECRET, "a", "c"), b);
        TestKeyExchange.between(end(GROUP, SECRET, "b"), end(GROUP, SECRET, "a"));
    }

    @Test
    void changing_any_byte_of_any_handshake_token_is_denied() throws Denied {
        for (Token token : Token.values()) {
            int length = lengthOf(token);
            for (int at = 0; at < length; at++) {
                int place = at;
                Change flip = (each, bytes) -> each == token ? flipped(bytes, place) : bytes;
                denied(a, b, flip, token + " byte " + at);
            }
        }
    }

    @Test
    void truncated_or_extended_handshake_token_is_denied() throws Denied {
        for (Token token : Token.values()) {
            int length = lengthOf(token);
            for (int cut = 0; cut <= length + 1; cut++) {
                int wanted = cut;
                Change resize = (each, bytes) -> each == token ? Arrays.copyOf(bytes, wanted) : bytes;
                if (wanted != length) {
                    denied(a, b, resize, token + " of " + wanted + " bytes");
                }
            }
            denied(
                    a,
                    b,
                    (each, bytes) -> each == token ? new byte[LinkAuthenticator.TOKEN_LIMIT] : bytes,
                    token + " of zeros");
        }
    }

    private static byte[] flipped(byte[] bytes, int at) {
        byte[] changed = bytes.clone();
        changed[at] ^= 0x40;
        return changed;
    }

    private int lengthOf(Token token) throws Denied {
        int[] length = new int[1];
        TestKeyExchange.between(end(GROUP, SECRET), end(GROUP, SECRET), (each, bytes) -> {
            if (each == token) {
                length[0] = bytes.length;
            }
            return bytes;
        });
        return length[0];
    }

    @Test
    void tokens_replayed_from_an_earlier_handshake_are_denied() throws Denied {
        for (Set<Token> replayed : List.of(
                Set.of(Token.OPENING, Token.PROOF),
                Set.of(Token.PROOF),
                Set.of(Token.CHALLENGE, Token.CONFIRMATION),
                Set.of(Token.CONFIRMATION))) {
            byte[][] recorded = new byte[Token.values().length][];
            TestKeyExchange.between(end(GROUP, SECRET), b, (token, bytes) -> {
                recorded[token.ordinal()] = bytes;
                return bytes;
            });
            b.key = Optional.empty();
            denied(
                    a,
                    b,
                    (token, bytes) -> replayed.contains(token) ? recorded[token.ordinal()] : bytes,
                    "again: " + replayed);
        }
    }

    @Test
    void own_proof_reflected_as_the_confirmation_is_denied() throws Denied {
        LinkAuthenticator.Dialled dialled = a.guard.dial();
        LinkAuthenticator.Accepted accepted = b.guard.accept(dialled.opening());
        byte[] proof = dialled.proof(new byte[1], accepted.challenge());
        assertThrows(Denied.class, () -> dialled.checkConfirmation(TestKeyExchange.B, new byte[1], proof));
    }

    @Test
    void own_opening_reflected_as_the_challenge_is_denied() throws Denied {
        LinkAuthenticator.Dialled dialled = a.guard.dial();
        byte[] own = dialled.opening();
        byte[] proof = dialled.proof(new byte[1], own);
        assertThrows(Denied.class, () -> dialled.checkConfirmation(TestKeyExchange.B, new byte[1], proof));
    }

    @Test
    void public_key_that_would_make_the_shared_secret_predictable_is_denied() throws Denied {
        // These are X25519 points of small order, which make the shared secret zero whatever the peer's key is (RFC
        // 7748, 6.1).
        byte[] zero = a.guard.dial().opening();
        Arrays.fill(zero, zero.length - 32, zero.length, (byte) 0);
        byte[] one = zero.clone();
        one[one.length - 32] = 1;
        for (byte[] opening : List.of(zero, one)) {
            denied(a, b, (token, bytes) -> token == Token.OPENING ? opening : bytes, "as the opening");
            byte[] challenge = opening.clone();
            LinkAuthenticator.Dialled dialled = a.guard.dial();
            assertThrows(Denied.class, () -> dialled.proof(new byte[1], challenge));
        }
    }

    @Test
    void confirmation_without_a_preceding_challenge_is_denied_even_with_the_right_secret() {
        LinkAuthenticator.Dialled dialled = a.guard.dial();
        byte[] stale = new Secret(SECRET).prove(GROUP, "accepted ", KeyExchange.digest(new byte[0], new byte[] {1}));
        assertThrows(Denied.class, () -> dialled.checkConfirmation(TestKeyExchange.B, new byte[] {1}, stale));
    }

    @Test
    void a_second_challenge_in_one_exchange_is_denied() throws Denied {
        LinkAuthenticator.Dialled dialled = a.guard.dial();
        byte[] challenge = b.guard.accept(dialled.opening()).challenge();
        assertFalse(dialled.proof(new byte[1], challenge).length == 0);
        assertThrows(Denied.class, () -> dialled.proof(new byte[1], challenge));
    }

    private static End end(SecurityLevel minimum, SecurityLevel level, String secrets, String... members) {
        return new End(TestKeyExchange.policy(GROUP, minimum, level, secrets, members));
    }

    @ParameterizedTest
    @CsvSource({
        "NONE, NONE, NONE, NONE, NONE",
        "NONE, NONE, NONE, ENCRYPTED, NONE",
        "NONE, ENCRYPTED, NONE, ENCRYPTED, ENCRYPTED",
        "NONE, ENCRYPTED, ENCRYPTED, ENCRYPTED, ENCRYPTED",
        "AUTHENTICATED, ENCRYPTED, NONE, AUTHENTICATED, AUTHENTICATED",
        "NONE, NONE, AUTHENTICATED, ENCRYPTED,",
        "NONE, NONE, ENCRYPTED, ENCRYPTED,",
        "NONE, AUTHENTICATED, ENCRYPTED, ENCRYPTED,"
    })
    void link_uses_the_strongest_common_security_level_or_is_denied(
            SecurityLevel minimum,
            SecurityLevel level,
            SecurityLevel peerMinimum,
            SecurityLevel peerLevel,
            @Nullable SecurityLevel expected)
            throws Denied {
        List<End> ends = List.of(end(minimum, level, SECRET), end(peerMinimum, peerLevel, SECRET));
        for (int dialling = 0; dialling < 2; dialling++) {
            if (expected == null) {
                denied(ends.get(dialling), ends.get(1 - dialling));
            } else {
                TestKeyExchange.between(ends.get(dialling), ends.get(1 - dialling));
                ends.forEach(end -> assertEquals(expected, end.protection.level()));
            }
        }
    }

    @Test
    void node_connects_with_only_its_first_secret_but_accepts_all_its_secrets() throws Denied {
        denied(end(GROUP, "new, old"), end(GROUP, "old"));
        End accepting = end(GROUP, "new, old");
        TestKeyExchange.between(end(GROUP, "old"), accepting);
        assertEquals(Optional.of(new Secret("old")), accepting.protection.secret());
    }

    @Test
    void peer_with_a_wrong_secret_is_denied_even_if_both_ends_also_accept_security_level_none() {
        denied(end(NONE, ENCRYPTED, "wrong"), end(NONE, ENCRYPTED, SECRET));
    }

    @Test
    void an_attacker_who_strips_the_tokens_gets_no_link_unless_both_ends_accept_level_none() {
        Change strip = (token, bytes) -> new byte[0];
        denied(a, end(NONE, ENCRYPTED, SECRET), strip, "the dialling end requires encryption");
        denied(end(NONE, ENCRYPTED, SECRET), b, strip, "the accepting end requires encryption");
    }

    @Test
    void handshake_is_denied_if_an_attacker_downgrades_it_from_encrypted_to_authenticated() {
        Change lower = (token, bytes) -> {
            if (token == Token.OPENING || token == Token.CHALLENGE) {
                bytes[2] = 1;
            }
            return bytes;
        };
        denied(end(AUTHENTICATED, ENCRYPTED, SECRET), end(AUTHENTICATED, ENCRYPTED, SECRET), lower, "changed levels");
    }

    /** At level none, the list of members relies on TLS to have verified the node names. */
    @Test
    void member_list_is_also_enforced_at_security_level_none() {
        denied(end(NONE, NONE, ""), end(NONE, NONE, "", "b"));
        denied(end(NONE, NONE, "", "a"), end(NONE, NONE, ""));
    }
}
