package org.consort;

/** The delivery guarantee of a message. */
public enum Delivery {
    /**
     * Delivered as soon as a member receives it. It may be lost if its sender crashes. Messages of one sender stay in
     * order.
     */
    BEST_EFFORT,
    /**
     * Delivered by all surviving members or by none. Messages of one sender stay in order. A message above 32 KiB is
     * refused with {@link Outcome.Reason#TOO_LARGE}: submit it as {@link #ATOMIC}, which can be split.
     */
    RELIABLE,
    /**
     * Like {@link #RELIABLE}, but also delivered in the group's total order. The message is an entry of the log, and is
     * acknowledged with a receipt.
     */
    ATOMIC
}
