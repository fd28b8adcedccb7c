package org.consort.host.base.security;

import java.util.Optional;
import org.consort.SecurityLevel;

/**
 * The security level and the secret that the two ends of a link have agreed on in their handshake.
 *
 * @param secret empty at level {@code none}
 */
record Protection(SecurityLevel level, Optional<Secret> secret) {

    static final Protection NONE = new Protection(SecurityLevel.NONE, Optional.empty());
}
