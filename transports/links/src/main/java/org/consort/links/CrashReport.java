package org.consort.links;

import org.consort.MemberId;
import org.consort.spi.transport.Channel;

/**
 * The report that {@link Channel#crashReport} encodes, and another process delivers.
 *
 * @param group the group name with which the channel was opened
 * @param member the member that has ended
 * @param content the bytes that are passed to the handler of the receiving member
 */
public record CrashReport(String group, MemberId member, byte[] content) {}
