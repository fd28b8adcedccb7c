package org.consort.commands;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.consort.Outcome;
import org.consort.memory.Memory;
import org.consort.memory.NumberType;
import org.consort.memory.Region;
import org.consort.memory.RegionInfo;
import org.consort.memory.Session;

/** Shared memory. Each request has its own session, so its writes are published with the request. */
final class MemoryHandlers {

    private static final String REGION = "/v1/groups/{group}/memory/{region}";
    private static final Map<String, NumberType<?>> TYPES = new LinkedHashMap<>();
    private static final Map<NumberType<?>, Function<String, ?>> PARSERS = Map.of(
            NumberType.BYTE, Byte::valueOf,
            NumberType.SHORT, Short::valueOf,
            NumberType.INT, Integer::valueOf,
            NumberType.LONG, Long::valueOf,
            NumberType.FLOAT, Float::valueOf,
            NumberType.DOUBLE, Double::valueOf);

    static {
        TYPES.put(NumberType.LONG.toString(), NumberType.LONG);
        NumberType.all().forEach(type -> TYPES.put(type.toString(), type));
    }

    private MemoryHandlers() {}

    static List<Route> routes() {
        return List.of(
                Route.get("/v1/groups/{group}/memory", MemoryHandlers::regions),
                Route.of("PUT", REGION, MemoryHandlers::create).fields("sizeBytes"),
                Route.get(REGION, MemoryHandlers::get).query("offset", "type", "length", "read"),
                Route.of("POST", REGION + "/put", MemoryHandlers::put)
                        .fields("offset", "type", "value", "text", "base64"),
                Route.of("POST", REGION + "/cas", request -> cas(request, request.fields()))
                        .fields("offset", "type", "expected", "value"),
                Route.of("POST", REGION + "/add", request -> add(request, request.fields()))
                        .fields("offset", "type", "value"));
    }

    private static ApiResponse regions(ApiRequest request) {
        return ApiResponse.of(Map.of(
                "regions",
                request.model(Memory.class).regions().values().stream()
                        .map(MemoryHandlers::facts)
                        .toList()));
    }

    private static Map<String, Object> facts(RegionInfo info) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("name", info.name());
        facts.put("index", info.index());
        facts.put("sizeBytes", info.sizeBytes());
        facts.put("allocatedBytes", info.allocatedBytes());
        return facts;
    }

    private static ApiResponse create(ApiRequest request) throws InterruptedException {
        long size = request.fields().number("sizeBytes");
        Memory memory = request.model(Memory.class);
        return ApiResponse.acked(
                Outcomes.done(request, () -> memory.create(request.variable("region"), size))
                        .receipt(),
                Map.of());
    }

    private static ApiResponse get(ApiRequest request) throws InterruptedException {
        long offset = request.query().number("offset").orElseThrow(() -> Query.missing("offset"));
        Optional<Long> length = request.query().number("length");
        if (length.isEmpty()) {
            return number(request, type(request.choice("type", List.copyOf(TYPES.keySet()))), offset);
        }
        Region region = region(request);
        int bytes = (int) Math.max(0, Math.min(length.get(), Integer.MAX_VALUE));
        boolean local = request.isLocal();
        Outcome.Done<byte[]> read = Outcomes.done(
                request, () -> local ? region.getAcquire(offset, bytes) : region.getVolatile(offset, bytes));
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("receipt", GroupJson.receipt(read.receipt()));
        GroupJson.putBytes(facts, java.nio.ByteBuffer.wrap(read.value()));
        return ApiResponse.of(facts);
    }

    private static <T> ApiResponse number(ApiRequest request, NumberType<T> type, long offset)
            throws InterruptedException {
        Region region = region(request);
        boolean local = request.isLocal();
        Outcome.Done<T> read = Outcomes.done(
                request, () -> local ? region.getAcquire(type, offset) : region.getVolatile(type, offset));
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("receipt", GroupJson.receipt(read.receipt()));
        facts.put("value", read.value());
        return ApiResponse.of(facts);
    }

    private static ApiResponse put(ApiRequest request) throws InterruptedException {
        JsonFields fields = request.fields();
        long offset = fields.number("offset");
        Region region = region(request);
        if (fields.has("value")) {
            return put(request, type(fields), fields);
        }
        byte[] bytes = fields.bytes();
        return ApiResponse.acked(
                Outcomes.done(request, () -> region.setVolatile(offset, bytes)).receipt(), Map.of());
    }

    private static <T> ApiResponse put(ApiRequest request, NumberType<T> type, JsonFields fields)
            throws InterruptedException {
        Region region = region(request);
        long offset = fields.number("offset");
        T value = value(type, fields, "value");
        return ApiResponse.acked(
                Outcomes.done(request, () -> region.setVolatile(type, offset, value))
                        .receipt(),
                Map.of());
    }

    private static ApiResponse cas(ApiRequest request, JsonFields fields) throws InterruptedException {
        return cas(request, type(fields), fields);
    }

    private static <T> ApiResponse cas(ApiRequest request, NumberType<T> type, JsonFields fields)
            throws InterruptedException {
        Region region = region(request);
        long offset = fields.number("offset");
        T expected = value(type, fields, "expected");
        T value = value(type, fields, "value");
        Outcome.Done<T> before = Outcomes.done(request, () -> region.compareAndExchange(type, offset, expected, value));
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("swapped", type.bits(before.value()) == type.bits(expected));
        facts.put("before", before.value());
        return ApiResponse.acked(before.receipt(), facts);
    }

    private static ApiResponse add(ApiRequest request, JsonFields fields) throws InterruptedException {
        return add(request, type(fields), fields);
    }

    private static <T> ApiResponse add(ApiRequest request, NumberType<T> type, JsonFields fields)
            throws InterruptedException {
        Region region = region(request);
        long offset = fields.number("offset");
        T value = value(type, fields, "value");
        Outcome.Done<T> before = Outcomes.done(request, () -> region.getAndAdd(type, offset, value));
        return ApiResponse.acked(before.receipt(), Map.of("before", before.value()));
    }

    private static Region region(ApiRequest request) {
        return Session.on(request.model(Memory.class)).region(request.variable("region"));
    }

    private static NumberType<?> type(JsonFields fields) {
        return type(fields.textIf("type").orElse(NumberType.LONG.toString()));
    }

    private static NumberType<?> type(String name) {
        NumberType<?> type = TYPES.get(name);
        if (type == null) {
            throw Problem.bad("wrong-value", "unknown type '" + name + "': expected one of " + TYPES.keySet());
        }
        return type;
    }

    /** A number, as a JSON number or as a string, since some languages lose digits of large numbers. */
    @SuppressWarnings("unchecked")
    private static <T> T value(NumberType<T> type, JsonFields fields, String name) {
        String text =
                String.valueOf(fields.any(name).orElseThrow(() -> fields.wrong(name, "is missing: expected a number")));
        try {
            return (T) java.util.Objects.requireNonNull(PARSERS.get(type)).apply(text);
        } catch (NumberFormatException e) {
            throw fields.wrong(name, "is '" + text + "', which is not a valid " + type);
        }
    }
}
