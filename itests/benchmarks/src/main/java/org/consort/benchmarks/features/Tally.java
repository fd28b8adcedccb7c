package org.consort.benchmarks.features;

import java.io.Serializable;
import java.util.List;
import org.consort.service.ReadOnly;

/** The interface of the measured services. */
public interface Tally {

    /** An argument that consists of several fields. It is serializable for JGroups. */
    record Item(long id, String name, int quantity, double price) implements Serializable {}

    long add(byte[] argument);

    long addAll(List<Item> items);

    @ReadOnly
    long count();
}
