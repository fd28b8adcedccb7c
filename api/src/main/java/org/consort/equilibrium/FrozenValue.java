package org.consort.equilibrium;

import org.consort.Receipt;

/**
 * A value that the group has frozen. It is the same at every member, whatever is proposed later.
 *
 * @param value the value
 * @param receipt position of the log entry that froze it
 */
public record FrozenValue<T>(T value, Receipt receipt) {}
