package org.consort.host.base.network;

import org.consort.MemberId;

/**
 * Where a protocol frame comes from, and which epoch it belongs to.
 *
 * @param from the sender
 * @param epoch the low 32 bits of the epoch whose protocol instance the frame is for
 * @param path the network path over which the frame arrived
 */
public record FrameOrigin(MemberId from, int epoch, NetworkPath path) {}
