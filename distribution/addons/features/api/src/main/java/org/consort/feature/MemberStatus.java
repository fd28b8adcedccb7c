package org.consort.feature;

import org.consort.MemberId;

/**
 * What a member last reported about the group's features.
 *
 * @param member the member
 * @param revision the {@linkplain FeatureSet#revision revision} that it last tried to run
 * @param problem why it can't run that revision, as a message for operators; empty if it runs it
 */
public record MemberStatus(MemberId member, long revision, String problem) {}
