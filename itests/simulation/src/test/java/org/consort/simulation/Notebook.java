package org.consort.simulation;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A service that keeps a list of notes. */
interface Notebook {

    /** A note's position and content. */
    record Place(String lineage, int number, String as) {}

    /** All notes. */
    record Page(String lineage, List<String> notes) {}

    CompletableFuture<Place> add(String note);

    CompletableFuture<Page> all();
}
