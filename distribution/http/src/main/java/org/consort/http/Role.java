package org.consort.http;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** What the client with a token may do. Each role includes those before it. Servlets find it with {@code isUserInRole}. */
enum Role {
    /** Sees metrics, health, and the state of groups, but no data. */
    READ,
    /** Reads and changes the data of groups. */
    WRITE,
    /** Changes groups themselves, and has members run commands. */
    OPERATE;

    boolean includes(Role other) {
        return compareTo(other) >= 0;
    }

    /** The name in files and for servlets. */
    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The role with this label; empty if there is none. */
    static Optional<Role> of(String label) {
        return Arrays.stream(values())
                .filter(role -> role.label().equals(label))
                .findFirst();
    }

    static List<String> labels() {
        return Arrays.stream(values()).map(Role::label).toList();
    }
}
