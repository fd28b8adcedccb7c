/**
 * The handshake that opens every connection, for all transports: its messages, and what each end decides. The package
 * does no I/O. A transport extends {@link org.consort.links.handshake.OutboundHandshake} and
 * {@link org.consort.links.handshake.InboundHandshake} with its sockets. The format is described in
 * {@code docs/internals/tcp.md}.
 *
 * <pre>
 * dialling node                 dialled node
 * padding (optional)       --&gt;
 * request                  --&gt;
 *                          &lt;--  challenge (not at security level none)
 * proof (if challenged)    --&gt;
 *                          &lt;--  response
 * </pre>
 */
@NullMarked
@Provisional
package org.consort.links.handshake;

import org.consort.Provisional;
import org.jspecify.annotations.NullMarked;
