package org.consort.commands;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Outcome;
import org.consort.memory.Memory;
import org.consort.memory.NumberType;
import org.consort.memory.Region;
import org.consort.memory.RegionInfo;
import org.consort.memory.Session;

/**
 * The commands and routes for shared memory. Each request uses its own session, so its writes are published as part of
 * the request.
 */
final class MemoryHandlers {

    private static final String REGION = "/v1/groups/{group}/memory/{region}";
    private static final List<String> TYPES = List.of("long", "byte", "short", "int", "float", "double");

    private MemoryHandlers() {}

    static List<Command> commands() {
        String number = "{'offset': 'OFFSET', 'type': '--type', 'value': '#VALUE'";
        return List.of(
                new Command("memory list", "List the regions", "GET ~/memory")
                        .prints("regions: region=name index size=sizeBytes allocated=allocatedBytes"),
                new Command("memory create REGION SIZE", "Create a region", "PUT ~/memory/{REGION}")
                        .sends("{'sizeBytes': 'SIZE'}")
                        .example("counters 4KiB"),
                new Command("memory drop REGION [--force]", "Delete a region", "DELETE ~/memory/{REGION}")
                        .destroys("all bytes of '{REGION}'"),
                new Command(
                                "memory read REGION OFFSET [--type TYPE] [--length SIZE] [--local]",
                                "Read bytes, or a byte, short, int, long (the default), float or double",
                                "GET ~/memory/{REGION}?offset={OFFSET}&type={--type}&length={--length}&read=local{--local}")
                        .after(MemoryHandlers::addHexDump)
                        .prints("value=value|text|base64 index=receipt.index; dump: offset bytes text"),
                new Command(
                                "memory write REGION OFFSET VALUE [--type TYPE]",
                                "Write a number",
                                "POST ~/memory/{REGION}/put")
                        .sends(number + "}"),
                new Command(
                                "memory swap REGION OFFSET EXPECTED VALUE [--type TYPE]",
                                "Compare and swap",
                                "POST ~/memory/{REGION}/cas")
                        .sends(number + ", 'expected': '#EXPECTED'}")
                        .prints("swapped before index=receipt.index")
                        .succeedsIf("swapped", true),
                new Command(
                                "memory add REGION OFFSET VALUE [--type TYPE]",
                                "Add to a number",
                                "POST ~/memory/{REGION}/add")
                        .sends(number + "}")
                        .prints("before index=receipt.index"));
    }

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
                        .fields("offset", "type", "value"),
                Route.of("DELETE", REGION, MemoryHandlers::drop).localOnly());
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

    private static ApiResponse drop(ApiRequest request) throws InterruptedException {
        Memory memory = request.model(Memory.class);
        return ApiResponse.acked(
                Outcomes.done(request, () -> memory.drop(request.variable("region")))
                        .receipt(),
                Map.of());
    }

    private static void addHexDump(Map<String, Object> arguments, Map<String, Object> response) {
        byte[] bytes = response.get("text") instanceof String text
                ? text.getBytes(StandardCharsets.UTF_8)
                : Base64.getDecoder().decode((String) response.getOrDefault("base64", ""));
        long offset = ((Number) arguments.getOrDefault("OFFSET", 0)).longValue();
        List<Object> rows = new ArrayList<>();
        for (int from = 0; from < bytes.length; from += 16) {
            byte[] row = Arrays.copyOfRange(bytes, from, Math.min(from + 16, bytes.length));
            String printable = new String(row, StandardCharsets.ISO_8859_1).replaceAll("[^!-~]", ".");
            rows.add(Map.of("offset", offset + from, "bytes", HexFormat.of().formatHex(row), "text", printable));
        }
        response.put("dump", rows);
    }

    private static ApiResponse get(ApiRequest request) throws InterruptedException {
        long offset = request.query().number("offset").orElseThrow(() -> Query.missing("offset"));
        Optional<Long> length = request.query().number("length");
        if (length.isEmpty()) {
            return number(request, type(request.choice("type", TYPES)), offset);
        }
        Region region = region(request);
        int bytes = (int) Math.max(0, Math.min(length.get(), Integer.MAX_VALUE));
        boolean local = request.isLocal();
        Outcome.Done<byte[]> read = Outcomes.done(
                request, () -> local ? region.getAcquire(offset, bytes) : region.getVolatile(offset, bytes));
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("receipt", GroupJson.receipt(read.receipt()));
        Json.putBytes(facts, java.nio.ByteBuffer.wrap(read.value()));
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
        return NumberType.all().stream()
                .filter(type -> type.toString().equals(name))
                .findFirst()
                .orElseThrow(() -> Problem.bad("wrong-value", "unknown type '" + name + "': expected one of " + TYPES));
    }

    /**
     * Parses a number that is given as a JSON number or as a string. Strings are accepted because some languages lose
     * precision in large JSON numbers.
     */
    @SuppressWarnings("unchecked")
    private static <T> T value(NumberType<T> type, JsonFields fields, String name) {
        String text =
                String.valueOf(fields.any(name).orElseThrow(() -> fields.wrong(name, "is missing: expected a number")));
        try {
            Object value = switch (type.toString()) {
                case "byte" -> Byte.valueOf(text);
                case "short" -> Short.valueOf(text);
                case "int" -> Integer.valueOf(text);
                case "long" -> Long.valueOf(text);
                case "float" -> Float.valueOf(text);
                default -> Double.valueOf(text);
            };
            return (T) value;
        } catch (NumberFormatException e) {
            throw fields.wrong(name, "is '" + text + "', which is not a valid " + type);
        }
    }
}
