package org.consort.containers.load;

import java.util.List;

/** A user's service. */
public interface CashRegister {

    /** Adds a note, and returns its position. */
    int add(String note);

    /** Some notes: what a result may be is bounded. */
    List<String> page(int from, int most);
}
