package org.consort.spi.access;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** What the client with a token may do. Each role includes those before it. */
public enum Role {
    /** Sees metrics, health, and the state of groups, but no data. */
    READ,
    /** Reads and changes the data of groups. */
    WRITE,
    /** Changes groups themselves, and has members run commands. */
    OPERATE;

    /** Whether this role may do everything that the other one may. */
    public boolean includes(Role other) {
        return compareTo(other) >= 0;
    }

    /** The name in files and for servlets. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The role with this label; empty if there is none. */
    public static Optional<Role> of(String label) {
        return Arrays.stream(values())
                .filter(role -> role.label().equals(label))
                .findFirst();
    }

    /** The labels of all roles. */
    public static List<String> labels() {
        return Arrays.stream(values()).map(Role::label).toList();
    }
}
