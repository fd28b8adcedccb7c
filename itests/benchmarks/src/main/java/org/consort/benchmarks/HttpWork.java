package org.consort.benchmarks;

import java.io.IOException;

/** The small requests that clients of the HTTP API repeat. */
enum HttpWork {
    /** A message to the group. */
    SUBMIT,
    /** Writes a row of the database. */
    PUT,
    /** Reads a row linearizably. */
    GET,
    /** Alternates between the other three. */
    MIXED;

    static final int ROWS = 100;

    private static final String GROUP = "/v1/groups/main";
    private static final String ROW = GROUP + "/tables/bench/row?key=";
    private static final String VALUE = "twelve chairs, and a table for them";

    /** Creates the rows. */
    static void prepare(HttpConnection connection) throws IOException {
        connection.request("PUT " + GROUP + "/tables/bench", "");
        for (int row = 0; row < ROWS; row++) {
            PUT.execute(connection, row);
        }
    }

    /** Sends the request with this sequence number. */
    void execute(HttpConnection connection, int number) throws IOException {
        switch (this) {
            case SUBMIT -> connection.request("POST " + GROUP + "/messages", VALUE);
            case PUT -> connection.request("PUT " + ROW + number % ROWS, VALUE);
            case GET -> connection.request("GET " + ROW + number % ROWS, "");
            case MIXED -> values()[number % MIXED.ordinal()].execute(connection, number);
        }
    }
}
