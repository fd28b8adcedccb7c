package org.consort.equilibrium;

import org.consort.Receipt;

/**
 * A value to which the group has committed itself. It is the same at every member, whatever is proposed later.
 *
 * @param value the value
 * @param receipt position of the log entry that froze it
 */
public record FrozenValue<T>(T value, Receipt receipt) {}
