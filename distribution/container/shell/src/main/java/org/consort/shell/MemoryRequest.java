package org.consort.shell;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consort.Outcome;
import org.consort.memory.Memory;
import org.consort.memory.NumberType;
import org.consort.memory.Region;
import org.consort.memory.Session;
import org.consort.spi.NameSuggestions;

/** A command and the shared memory that it is for. */
record MemoryRequest(Arguments arguments, List<String> words, Memory memory) {

    private static final Map<NumberType<?>, Function<String, ?>> PARSERS = Map.of(
            NumberType.BYTE, Byte::decode,
            NumberType.SHORT, Short::decode,
            NumberType.INT, Integer::decode,
            NumberType.LONG, Long::decode,
            NumberType.FLOAT, Float::valueOf,
            NumberType.DOUBLE, Double::valueOf);

    String word(int at) {
        if (words.size() <= at) {
            throw arguments.wrong("'" + words.get(0) + "' requires more arguments");
        }
        return words.get(at);
    }

    /** Parses an argument that is a number of bytes. */
    long bytes(int at) {
        return number(NumberType.LONG, word(at));
    }

    long offset() {
        return bytes(2);
    }

    Region region() {
        return Session.on(memory).region(word(1));
    }

    NumberType<?> type() {
        Map<String, NumberType<?>> all = new TreeMap<>();
        NumberType.all().forEach(type -> all.put(type.toString(), type));
        String name = arguments.option("--type", NumberType.LONG.toString());
        NumberType<?> type = all.get(name);
        if (type == null) {
            throw arguments.wrong("unknown type '" + name + "'; closest match: "
                    + NameSuggestions.to(name, all.keySet()).get(0));
        }
        return type;
    }

    /** Parses a number of this type. */
    @SuppressWarnings("unchecked")
    <T> T number(NumberType<T> type, String text) {
        try {
            return (T) java.util.Objects.requireNonNull(PARSERS.get(type)).apply(text);
        } catch (NumberFormatException e) {
            throw arguments.wrong("'" + text + "' is not a valid " + type);
        }
    }

    MemoryRequest confirmed() {
        if (!arguments.has("--force")) {
            throw CommandFailure.unless("--force", "all bytes of '" + word(1) + "' would be lost");
        }
        return this;
    }

    <T> Outcome.Done<T> answer(CompletableFuture<T> future) throws InterruptedException {
        return Outcomes.done(arguments, future);
    }
}
