package org.consort.feature;

import java.util.regex.Pattern;

/**
 * A bundle of a feature. Its digest identifies it, so two builds of one snapshot version are different bundles.
 *
 * @param id its Maven coordinates, as in the feature: {@code groupId:artifactId[:type[:classifier]]:version}
 * @param sha256 the SHA-256 of its jar, as 64 lower-case hexadecimal digits
 * @param sizeBytes the size of its jar, from 1 to {@link #MAX_BYTES}
 */
public record BundleArtifact(String id, String sha256, int sizeBytes) {

    /** The maximum size of a jar. */
    public static final int MAX_BYTES = 128 << 20;

    private static final Pattern COORDINATES = Pattern.compile("[\\w.+-]{1,128}(:[\\w.+-]{1,128}){2,4}");
    private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{64}");

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    public BundleArtifact {
        checkCoordinates(id);
        if (!DIGEST.matcher(sha256).matches()) {
            throw new IllegalArgumentException("the digest of bundle " + id + " is not a SHA-256");
        }
        if (sizeBytes < 1 || sizeBytes > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "bundle " + id + " has " + sizeBytes + " bytes; a bundle must have 1 byte to 128 MiB");
        }
    }

    static void checkCoordinates(String id) {
        if (!COORDINATES.matcher(id).matches()) {
            throw new IllegalArgumentException("'" + id + "' is not a valid ID: use groupId:artifactId:version");
        }
    }
}
