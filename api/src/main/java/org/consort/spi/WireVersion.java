package org.consort.spi;

import org.consort.PlainText;

/**
 * The version of the messages that a module exchanges with the same module at other members: frames of a protocol, or
 * entries and snapshots of a model. Versions with the same major number are compatible in both directions, so that
 * bundles can be updated node by node. A model uses the features that a minor version adds only when the group's
 * {@linkplain org.consort.VersionLevel version level} has reached that number. A protocol has no level, so it may only
 * add things that older versions can safely ignore.
 *
 * @param major versions with different numbers are incompatible
 * @param minor grows with each addition
 */
public record WireVersion(int major, int minor) {

    /** The wire version that is assumed for a module that does not declare one. */
    public static final WireVersion FIRST = new WireVersion(1, 0);

    /** Checks that neither the major nor the minor number is negative. */
    public WireVersion {
        if (major < 0 || minor < 0) {
            throw new IllegalArgumentException(
                    "a wire version consists of two numbers, each at least 0, not " + major + "." + minor);
        }
    }

    /**
     * Parses a version.
     *
     * @param text for example {@code 1.0}
     * @throws IllegalArgumentException if it is invalid
     */
    public static WireVersion parse(String text) {
        int dot = text.indexOf('.');
        try {
            return new WireVersion(Integer.parseInt(text.substring(0, dot)), Integer.parseInt(text.substring(dot + 1)));
        } catch (IndexOutOfBoundsException | NumberFormatException e) {
            throw new IllegalArgumentException(
                    "'" + PlainText.line(text) + "' is not a wire version; use MAJOR.MINOR", e);
        }
    }

    /** Returns true if the two versions are compatible, which means that they have the same major number. */
    public boolean understands(WireVersion other) {
        return major == other.major;
    }

    /** The version in the format that {@link #parse} reads. */
    @Override
    public String toString() {
        return major + "." + minor;
    }
}
