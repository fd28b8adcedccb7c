package org.consort.benchmarks.features;

/** An application's value. Hazelcast would use Java serialization instead of its compact format if it were allowed. */
public record Order(long id, String item, int quantity, double price) {

    static Order numbered(int number) {
        return new Order(number, "item-" + number, number, number);
    }
}
