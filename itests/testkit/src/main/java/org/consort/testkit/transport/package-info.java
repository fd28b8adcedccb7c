/**
 * The contract test suite for transports. To test a transport, extend
 * {@link org.consort.testkit.transport.TransportContract}, implement the method that opens the transport, and run the
 * class.
 */
@NullMarked
package org.consort.testkit.transport;

import org.jspecify.annotations.NullMarked;
