package org.consort.control;

import org.consort.MemberId;
import org.consort.Provisional;
import org.consort.Receipt;

/**
 * The record of one decided change in the history of a group.
 *
 * @param number position in the history, 1 for the first
 * @param receipt position of the change in the log
 * @param decidedAt index of the entry that decided it
 * @param type the change type
 * @param origin the member that submitted it
 * @param status whether it was committed
 * @param hash SHA-256 over the previous hash, the change, its results and its decision, in hexadecimal digits
 */
@Provisional
public record HistoryRecord(
        long number,
        Receipt receipt,
        long decidedAt,
        String type,
        MemberId origin,
        Decision.Status status,
        String hash) {}
