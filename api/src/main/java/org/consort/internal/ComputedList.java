package org.consort.internal;

import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * An unmodifiable list that computes an element whenever it is read, so that a large result takes no memory of its own.
 * The function must always return equal elements for the same argument.
 *
 * @param <T> the type of the elements
 */
public final class ComputedList<T> extends AbstractList<T> implements RandomAccess {

    private final int size;
    private final IntFunction<T> element;

    private ComputedList(int size, IntFunction<T> element) {
        this.size = size;
        this.element = element;
    }

    /** Returns a list that computes each element from its index. */
    public static <T> List<T> of(int size, IntFunction<T> element) {
        return new ComputedList<>(size, element);
    }

    /**
     * Returns a list that computes each element from the corresponding element of a source list. The source list must
     * not change.
     */
    public static <S, T> List<T> map(List<S> source, Function<S, T> element) {
        return of(source.size(), index -> element.apply(source.get(index)));
    }

    @Override
    public T get(int index) {
        return element.apply(Objects.checkIndex(index, size));
    }

    @Override
    public int size() {
        return size;
    }
}
