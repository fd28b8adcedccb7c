package org.consort.etcd;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonStreamParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A call over HTTP/1.1 with JSON messages. The request body contains all of the call's requests, as consecutive JSON
 * objects. A streaming call sends each response as one HTTP chunk, unless the response is very large. Runs on the event
 * loop.
 */
final class JsonCall extends Call {

    private static final int MAX_REQUESTS = 4096;

    /**
     * The maximum number of JSON values in a request body. It is limited because the event loop creates several objects
     * for each value that it parses.
     */
    private static final int MAX_VALUES = 1 << 15;

    /** A number of 15 to 19 digits in scientific notation. The groups are its fraction and its exponent. */
    private static final Pattern LARGE_NUMBER = Pattern.compile("-?\\d(?:\\.(\\d+))?[eE]\\+?(1[4-8])");

    /** The parser ignores unknown fields, as etcd does, because Patroni sends some. */
    private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();

    private final Channel channel;
    private final Deque<Runnable> input = new ArrayDeque<>();
    private String contentType = "application/json";
    private boolean streams;
    private boolean hasResponded;
    private boolean isChunked;

    /** The encoder of the response that is being sent in chunks, if any. */
    private Optional<JsonEncoder> unfinished = Optional.empty();

    JsonCall(Channel channel, Credentials credentials, boolean requiresLeader) {
        super(channel, channel.remoteAddress(), credentials, requiresLeader);
        this.channel = channel;
    }

    <Q extends Message> void start(Routes routes, Route<Q> route, String body) {
        AdmittedCall<Q> admitted = routes.start(route, this);
        admitted.parse(body.length(), () -> {
            parse(route.prototype(), body.isBlank() ? "{}" : body, route.streams() ? MAX_REQUESTS : 1)
                    .forEach(request -> input.add(() -> admitted.onRequest(request)));
            streams = route.streams();
            input.add(admitted::onHalfClose);
            requestOne();
        });
    }

    @SuppressWarnings("unchecked") // The cast is safe, because a message's builder builds messages of the same type.
    private static <Q extends Message> List<Q> parse(Q prototype, String body, int limit) {
        List<Q> requests = new ArrayList<>();
        try {
            if (body.chars().filter(c -> c == ',' || c == '[' || c == '{').count() > MAX_VALUES) {
                throw new JsonParseException("it has more than " + MAX_VALUES + " values");
            }
            for (JsonStreamParser objects = new JsonStreamParser(body); objects.hasNext(); ) {
                if (requests.size() == limit) {
                    throw new JsonParseException("it has more than " + limit + " requests");
                }
                Message.Builder request = prototype.newBuilderForType();
                JsonElement json = objects.next();
                refuseRoundedNumbers(json);
                PARSER.merge(json.toString(), request);
                requests.add((Q) request.build());
            }
        } catch (JsonParseException | InvalidProtocolBufferException e) {
            throw EtcdError.own(Status.INVALID_ARGUMENT, "invalid body: " + e.getMessage());
        }
        return requests;
    }

    /** A rounded revision would make a watch miss events, or a comparison fail. */
    private static void refuseRoundedNumbers(JsonElement json) {
        if (json instanceof JsonObject object) {
            object.asMap().values().forEach(JsonCall::refuseRoundedNumbers);
        } else if (json instanceof JsonArray array) {
            array.forEach(JsonCall::refuseRoundedNumbers);
        } else if (json instanceof JsonPrimitive value && value.isNumber()) {
            Matcher number = LARGE_NUMBER.matcher(value.getAsString());
            if (number.matches()
                    && Objects.toString(number.group(1), "").length() < Integer.parseInt(number.group(2))) {
                throw new JsonParseException("the number " + value + " has lost digits: send it as a string");
            }
        }
    }

    @Override
    protected void requestOne() {
        loop().execute(() -> Optional.ofNullable(input.poll()).ifPresent(this::run));
    }

    @Override
    protected boolean isWritable() {
        return channel.isWritable();
    }

    @Override
    protected void write(Message response) {
        String json = JsonEncoder.print(response);
        if (streams) {
            chunk(JsonEncoder.line("result", json));
        } else {
            whole(HttpResponseStatus.OK, json);
        }
    }

    @Override
    protected void beginChunks(Response<?> response, Runnable then) {
        unfinished = Optional.of(new JsonEncoder(streams, () -> unfinished = Optional.empty()));
        then.run();
    }

    @Override
    protected Response.Encoder encoder(ByteBuf chunk) {
        return unfinished.orElseThrow().into(chunk);
    }

    /** Ends the call with a JSON body that is not a protobuf message. */
    void respond(HttpResponseStatus status, String json) {
        respond(status, contentType, json);
    }

    /** Ends the call with a body of the given content type. */
    void respond(HttpResponseStatus status, String type, String body) {
        contentType = type;
        whole(status, body);
        close(Status.OK);
    }

    @Override
    protected void finish(Status status) {
        if (!hasResponded) {
            whole(httpStatus(status), error(status).toString());
        } else if (unfinished.isPresent()) {
            disconnect();
        } else if (isChunked) {
            if (streams && !status.isOk()) {
                chunk(JsonEncoder.line("error", error(status).toString()));
            }
            channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
        }
    }

    /**
     * Converts a status to a JSON error. The object has the fields of both of etcd's error formats: the format for a
     * whole response, and the format within a stream.
     */
    private static JsonObject error(Status status) {
        JsonObject error = new JsonObject();
        error.addProperty("error", status.getDescription());
        error.addProperty("message", status.getDescription());
        error.addProperty("code", status.getCode().value());
        error.addProperty("grpc_code", status.getCode().value());
        error.addProperty("http_code", httpStatus(status).code());
        error.addProperty("http_status", httpStatus(status).reasonPhrase());
        return error;
    }

    private static HttpResponseStatus httpStatus(Status status) {
        return switch (status.getCode()) {
            case INVALID_ARGUMENT, OUT_OF_RANGE -> HttpResponseStatus.BAD_REQUEST;
            case FAILED_PRECONDITION -> HttpResponseStatus.PRECONDITION_FAILED;
            case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
            case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
            case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
            case RESOURCE_EXHAUSTED -> HttpResponseStatus.TOO_MANY_REQUESTS;
            case UNIMPLEMENTED -> HttpResponseStatus.NOT_IMPLEMENTED;
            case UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
            default -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
        };
    }

    private void whole(HttpResponseStatus status, String json) {
        ByteBuf body = bytes(json);
        HttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, body);
        HttpUtil.setContentLength(response, body.readableBytes());
        begin(response);
    }

    private void chunk(String json) {
        if (writeChunk(bytes(json)).cause() != null) {
            abandon();
        }
    }

    @Override
    protected ChannelFuture writeChunk(ByteBuf chunk) {
        if (!hasResponded) {
            isChunked = true;
            HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
            HttpUtil.setTransferEncodingChunked(response, true);
            begin(response);
        }
        return channel.writeAndFlush(new DefaultHttpContent(chunk));
    }

    private void begin(HttpResponse response) {
        hasResponded = true;
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, contentType);
        channel.writeAndFlush(response);
    }

    private ByteBuf bytes(String json) {
        return channel.alloc().buffer(ByteBufUtil.utf8Bytes(json)).writeBytes(json.getBytes(StandardCharsets.UTF_8));
    }
}
