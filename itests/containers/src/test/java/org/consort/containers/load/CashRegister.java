package org.consort.containers.load;

import java.util.List;

/** An example of an application's replicated service. */
public interface CashRegister {

    /** Adds a note, and returns its position. */
    int add(String note);

    /** Returns up to {@code most} notes. The notes are read in pages because the size of a result is limited. */
    List<String> page(int from, int most);
}
