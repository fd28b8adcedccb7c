package org.consort.host.base.network;

import org.consort.MemberId;

/**
 * Where a protocol frame comes from, and which epoch it belongs to.
 *
 * @param from who sent it
 * @param epoch the low half of the epoch whose instance it is for
 * @param path the network path that it came over
 */
public record FrameOrigin(MemberId from, int epoch, NetworkPath path) {}
