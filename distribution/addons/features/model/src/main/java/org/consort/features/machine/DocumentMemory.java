package org.consort.features.machine;

import java.util.List;
import org.consort.feature.FeatureDefinition;

/** Estimates the memory that a member needs for the documents of features. */
final class DocumentMemory {

    /**
     * A member has the text, its copy in a snapshot, and the parsed configurations in the deployer and Config Admin.
     */
    private static final int DOCUMENT_CHAR_BYTES = 16;

    private static final int SUBSTITUTED_CHAR_BYTES = 8;

    /** The deployer refuses a document whose variables expand to more. */
    private static final int MAX_SUBSTITUTED_CHARS = 1 << 20;

    private DocumentMemory() {}

    static long bytes(List<FeatureDefinition> features) {
        return features.stream().mapToLong(feature -> bytes(feature.json())).sum();
    }

    /** The model does not parse documents, so it assumes that each variable is as long as the whole document. */
    private static long bytes(String json) {
        long substitutedChars = 0;
        for (int at = json.indexOf("${"); at >= 0; at = json.indexOf("${", at + 2)) {
            substitutedChars += json.length();
        }
        return (long) DOCUMENT_CHAR_BYTES * json.length()
                + SUBSTITUTED_CHAR_BYTES * Math.min(MAX_SUBSTITUTED_CHARS, substitutedChars);
    }
}
