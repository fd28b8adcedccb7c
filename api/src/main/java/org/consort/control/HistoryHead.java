package org.consort.control;

import org.consort.Provisional;

/**
 * The last link of a history's hash chain. Two histories with the same head are identical from the beginning.
 *
 * @param count how many changes were decided
 * @param hash SHA-256 over everything up to the last record, in hexadecimal digits; zeros for an empty history
 */
@Provisional
public record HistoryHead(long count, String hash) {}
