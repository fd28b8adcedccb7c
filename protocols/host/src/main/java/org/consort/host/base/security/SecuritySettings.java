package org.consort.host.base.security;

import java.util.List;
import org.consort.spi.Settings;

/**
 * A group's security settings. {@code docs/operations/security-levels.md} explains each setting.
 *
 * @param level the level that a founder starts with, as text
 * @param secrets the file of secrets; empty if there is none
 * @param keystore the file with this node's private key and certificates; empty if there is none
 * @param truststore the file with the trusted certificates
 * @param password the file with the password of both
 * @param members names of the allowed members; empty to allow every authenticated node
 * @param operators names of those that may change the stack; empty for all members
 * @param unprotected whether the group may be on a port that other machines reach, without protection
 */
public record SecuritySettings(
        String level,
        String secrets,
        String keystore,
        String truststore,
        String password,
        List<String> members,
        List<String> operators,
        boolean unprotected) {

    /** The names of the settings. */
    public static final List<String> KNOWN = List.of(
            "security",
            "security.secrets",
            "security.keystore",
            "security.truststore",
            "security.password",
            "security.members",
            "security.operators",
            "security.unprotected");

    /**
     * Reads the settings.
     *
     * @throws IllegalArgumentException if they contradict each other
     */
    public static SecuritySettings of(Settings settings) {
        SecuritySettings read = new SecuritySettings(
                settings.text("security", "none"),
                settings.text("security.secrets", ""),
                settings.text("security.keystore", ""),
                settings.text("security.truststore", ""),
                settings.text("security.password", ""),
                Settings.items(settings.text("security.members", "")),
                Settings.items(settings.text("security.operators", "")),
                settings.flag("security.unprotected", false));
        SecurityLevel.parse(read.level);
        boolean some = !read.keystore.isEmpty() || !read.truststore.isEmpty() || !read.password.isEmpty();
        if (some && (read.keystore.isEmpty() || read.truststore.isEmpty() || read.password.isEmpty())) {
            throw new IllegalArgumentException(
                    "set either all or none of security.keystore, security.truststore and security.password (the file"
                            + " with the password of both stores)");
        }
        return read;
    }
}
