package org.consort.feature;

import java.util.List;
import java.util.regex.Pattern;
import org.consort.Member;
import org.consort.control.Condition;

/**
 * One version of a feature, and the members that run it.
 *
 * @param id the feature's ID: {@code groupId:artifactId[:type[:classifier]]:version}
 * @param json the feature's document, at most {@link #MAX_JSON_CHARS} characters
 * @param bundles the bundles of the document, in its order; at most {@link #MAX_BUNDLES}
 * @param where a {@link Condition} that selects the members; empty for all members
 * @param submitter the name of the member at which this version was submitted, as recorded in the log. It is empty
 *     until the version is submitted. It is also empty in a node's stored copy of a feature whose signature that node
 *     cannot verify
 */
public record FeatureDefinition(String id, String json, List<BundleArtifact> bundles, String where, String submitter) {

    /** The maximum length of a feature's JSON document, in characters. */
    public static final int MAX_JSON_CHARS = 128 << 10;

    /** The maximum number of bundles in a feature. */
    public static final int MAX_BUNDLES = 512;

    private static final Pattern NAME = Pattern.compile("\\w[\\w.-]{0,63}");

    /**
     * Checks the values, and copies the list.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    public FeatureDefinition {
        bundles = List.copyOf(bundles);
        BundleArtifact.checkCoordinates(id);
        checkName(id.split(":", -1)[1]);
        if (json.length() > MAX_JSON_CHARS || bundles.size() > MAX_BUNDLES) {
            throw new IllegalArgumentException("feature " + id + " has more than " + MAX_JSON_CHARS + " characters or "
                    + MAX_BUNDLES + " bundles: split it into several features");
        }
        if (!where.isEmpty()) {
            Condition.parse(where);
        }
    }

    /** Creates a feature definition that has no submitter yet. */
    public FeatureDefinition(String id, String json, List<BundleArtifact> bundles, String where) {
        this(id, json, bundles, where, "");
    }

    /** Returns the feature's name, which is the artifact ID in its ID. A group has at most one feature of each name. */
    public String name() {
        return id.split(":", -1)[1];
    }

    /** Returns the version part of the feature's ID. */
    public String version() {
        return id.substring(id.lastIndexOf(':') + 1);
    }

    /** Returns true if the given member is selected to run the feature. */
    public boolean selects(Member member) {
        return where.isEmpty() || Condition.parse(where).matches(member);
    }

    /** Returns a copy of this feature with another condition for selecting the members. */
    public FeatureDefinition withWhere(String condition) {
        return new FeatureDefinition(id, json, bundles, condition, submitter);
    }

    /** Returns a copy that records the given member as the feature's submitter. */
    public FeatureDefinition withSubmitter(String member) {
        return new FeatureDefinition(id, json, bundles, where, member);
    }

    /**
     * Returns the feature's ID and member condition. The JSON document is omitted, because its configurations may
     * contain passwords.
     */
    @Override
    public String toString() {
        return where.isEmpty() ? id : id + " where " + where;
    }

    static String checkName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("'" + name + "' is not a valid name of a feature: use the artifact ID,"
                    + " with 1 to 64 letters, digits, '.', '_' or '-'");
        }
        return name;
    }
}
