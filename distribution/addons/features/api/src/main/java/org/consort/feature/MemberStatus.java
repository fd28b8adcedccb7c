package org.consort.feature;

import org.consort.MemberId;

/**
 * What a member last reported about the group's features.
 *
 * @param member the member
 * @param revision the {@linkplain FeatureSet#revision revision} that the member last tried to run
 * @param problem why the member cannot run that revision, as a message for operators; empty if it runs the revision
 */
public record MemberStatus(MemberId member, long revision, String problem) {}
