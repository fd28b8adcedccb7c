package org.consort.host.base.security;

import java.nio.file.Path;
import java.util.List;
import org.consort.MemberId;
import org.consort.SecurityLevel;
import org.consort.spi.Settings;

/**
 * A group's security settings at one node. {@code docs/operations/security-levels.md} explains each setting.
 *
 * @param level the level of a link if the peer supports it
 * @param minimum the weakest level that this node accepts; weaker than {@code level} only during a transition
 * @param secrets the path of the secrets file; empty if there is none
 * @param members names of the allowed members; empty to allow every name
 * @param operators names of the members that may change the stack; empty for all members
 * @param unprotected whether the group may run without protection on a port that other machines can reach
 */
public record SecuritySettings(
        SecurityLevel level,
        SecurityLevel minimum,
        String secrets,
        List<String> members,
        List<String> operators,
        boolean unprotected) {

    /** The names of all security settings. */
    public static final List<String> KNOWN = List.of(
            "security",
            "security.secrets",
            "security.transition",
            "security.members",
            "security.operators",
            "security.unprotected");

    /**
     * Reads the settings.
     *
     * @throws IllegalArgumentException if a setting is invalid, or the settings contradict each other
     */
    public static SecuritySettings of(Settings settings) {
        for (String name : List.of("keystore", "truststore", "password")) {
            if (settings.values().containsKey("security." + name)) {
                throw new IllegalArgumentException("there is no setting 'security." + name
                        + "', because certificates belong to TLS: set 'tls." + name + "' for the TCP transport");
            }
        }
        SecurityLevel level = settings.choice("security", SecurityLevel.NONE);
        SecurityLevel minimum = settings.choice("security.transition", level);
        if (settings.values().containsKey("security.transition") && !minimum.isWeakerThan(level)) {
            throw new IllegalArgumentException("security.transition=" + minimum + " is not weaker than security="
                    + level + ": set it to the weaker level that other members still use, or remove it");
        }
        String secrets = settings.text("security.secrets", "");
        if (level != SecurityLevel.NONE && secrets.isEmpty()) {
            throw new IllegalArgumentException(
                    "security=" + level + " needs a secret: set 'security.secrets' to a file of lines NAME = SECRET");
        }
        if (!secrets.isEmpty() && !settings.values().containsKey("security")) {
            throw new IllegalArgumentException(
                    "'security.secrets' is set, but 'security' is not, so the group would not"
                            + " be protected: set security=encrypted. To run without protection, set security=none");
        }
        return new SecuritySettings(
                level,
                minimum,
                secrets,
                nodeNames(settings, "security.members"),
                nodeNames(settings, "security.operators"),
                settings.flag("security.unprotected", false));
    }

    /**
     * Reads a list of node names.
     *
     * @throws IllegalArgumentException if no node could have one of the names, or a name is listed twice
     */
    public static List<String> nodeNames(Settings settings, String key) {
        List<String> names = Settings.items(settings.text(key, ""));
        String prefix = "'" + key + "' must list different node names, separated by commas: ";
        for (String name : names) {
            try {
                new MemberId(name, 0);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(prefix + e.getMessage(), e);
            }
            if (names.indexOf(name) != names.lastIndexOf(name)) {
                throw new IllegalArgumentException(prefix + "'" + name + "' is listed twice");
            }
        }
        return names;
    }

    /**
     * Checks the text of a secrets file as a node does.
     *
     * @throws IllegalArgumentException if a node would refuse it
     */
    public static void checkSecrets(String text, Path file) {
        Keyring.parse(text, file);
    }

    /**
     * Returns true if a running member can change to the next settings without a rejoin. The next settings must not
     * allow a weaker link, because the member's transports were checked against the current settings. They must also
     * accept the current level, because the member would otherwise be cut off without having left the group. Changes to
     * the lists of members and operators never need a rejoin: nodes rejoin one at a time, so a member could otherwise
     * delay its own removal.
     */
    boolean canTightenTo(SecuritySettings next) {
        return !next.level.isWeakerThan(level)
                && !next.minimum.isWeakerThan(minimum)
                && !level.isWeakerThan(next.minimum)
                && (next.unprotected == unprotected || next.minimum != SecurityLevel.NONE);
    }
}
