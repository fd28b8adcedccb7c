package org.consort.spi.access;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The access rights of a client that authenticates with a token. Each role includes the rights of the roles that are
 * declared before it.
 */
public enum Role {
    /** May read metrics, health, and the status of groups, but no data. */
    READ,
    /** Has the rights of {@code READ}, and may also read and change the data of groups. */
    WRITE,
    /** May also change the groups themselves, and run commands on members. */
    OPERATE;

    /** Returns true if this role has all the rights of the other role. */
    public boolean includes(Role other) {
        return compareTo(other) >= 0;
    }

    /** Returns the lower-case name of the role, as used in token files and by servlets. */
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
