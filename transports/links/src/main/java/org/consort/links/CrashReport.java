package org.consort.links;

import org.consort.MemberId;
import org.consort.spi.transport.Channel;

/**
 * The report that {@link Channel#crashReport} encodes, and another process delivers.
 *
 * @param group the group's name, as its channel was opened with
 * @param member the member that has ended
 * @param content what the handler of another member receives
 */
public record CrashReport(String group, MemberId member, byte[] content) {}
