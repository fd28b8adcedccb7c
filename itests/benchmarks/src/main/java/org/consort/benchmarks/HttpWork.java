package org.consort.benchmarks;

import java.io.IOException;

/** What clients of the HTTP API ask for, again and again: small things all. */
enum HttpWork {
    /** A message to the group. */
    SUBMIT,
    /** A row of the database is written. */
    PUT,
    /** It is read, linearizably. */
    GET,
    /** The three in turn. */
    MIXED;

    static final int ROWS = 100;

    private static final String GROUP = "/v1/groups/main";
    private static final String ROW = GROUP + "/tables/bench/row?key=";
    private static final String VALUE = "twelve chairs, and a table for them";

    /** Makes the rows. */
    static void prepare(HttpConnection connection) throws IOException {
        connection.request("PUT " + GROUP + "/tables/bench", "");
        for (int row = 0; row < ROWS; row++) {
            PUT.execute(connection, row);
        }
    }

    /** Does it once more; the number counts the times. */
    void execute(HttpConnection connection, int number) throws IOException {
        switch (this) {
            case SUBMIT -> connection.request("POST " + GROUP + "/messages", VALUE);
            case PUT -> connection.request("PUT " + ROW + number % ROWS, VALUE);
            case GET -> connection.request("GET " + ROW + number % ROWS, "");
            case MIXED -> values()[number % MIXED.ordinal()].execute(connection, number);
        }
    }
}
