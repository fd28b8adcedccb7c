package org.consort.benchmarks.features;

/** An application's value. It is not {@code Serializable}, so that Hazelcast uses its faster compact format. */
public record Order(long id, String item, int quantity, double price) {

    static Order numbered(int number) {
        return new Order(number, "item-" + number, number, number);
    }
}
