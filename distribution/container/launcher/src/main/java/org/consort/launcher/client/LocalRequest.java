package org.consort.launcher.client;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A request with a token to a node of this machine. Another user can take the node's port whenever it is free, so the owner of the connection is
 * checked before anything is sent. The JDK's clients can't do that: they repeat a failed GET on a new connection.
 */
record LocalRequest(Request request, URI address, String token) {

    private static final int HEAD_LIMIT_BYTES = 16 << 10;
    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] (\\d{3})");
    private static final Pattern LENGTH = Pattern.compile("(?im)^Content-Length: *(\\d{1,9})$");

    /** Sends the request if the server belongs to root or to the owner of the token file. */
    ApiClient.Answer send(Path tokens) throws IOException {
        byte[] body = request.body().orElse(new byte[0]);
        URL url = URI.create(address.toASCIIString()).toURL();
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(url.getHost(), url.getPort()), ApiClient.CONNECT_MILLIS);
            socket.setSoTimeout(request.timeoutMillis());
            socket.setTcpNoDelay(true);
            Optional<String> stranger = PortOwner.foreignOwner(socket.getPort(), socket.getLocalPort(), tokens);
            if (stranger.isPresent()) {
                throw new IOException(
                        "the port is in use by a process of another user (uid " + stranger.get()
                                + "), so the token was not sent: stop that process, or set another 'port' in etc/org.consort.http.cfg");
            }
            // In HTTP/1.0, the response is not chunked.
            String head = request.method() + " " + url.getFile() + " HTTP/1.0\r\nHost: " + url.getAuthority()
                    + "\r\nAuthorization: Bearer " + token
                    + "\r\nContent-Type: application/octet-stream\r\nContent-Length: " + body.length + "\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
            try {
                socket.getOutputStream().write(body);
            } catch (SocketException e) {
                // The node has refused the request without reading its body. The response says why.
            }
            return response(new BufferedInputStream(socket.getInputStream()));
        }
    }

    private ApiClient.Answer response(InputStream in) throws IOException {
        String head = head(in);
        Matcher status = STATUS.matcher(head);
        if (!status.lookingAt()) {
            throw new IOException("the response is not HTTP");
        }
        Matcher length = LENGTH.matcher(head);
        int code = Integer.parseInt(status.group(1));
        if (!length.find()) {
            return request.read(code, in);
        }
        int announced = Integer.parseInt(length.group(1));
        byte[] body = in.readNBytes(announced);
        if (body.length < announced) {
            throw new IOException("the connection was closed in the middle of the response");
        }
        return request.read(code, new ByteArrayInputStream(body));
    }

    private static String head(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
            int next = in.read();
            if (next < 0 || head.length() == HEAD_LIMIT_BYTES) {
                throw new IOException(next < 0 ? "the connection was closed" : "the response is not HTTP");
            }
            head.append((char) next);
        }
        return head.toString();
    }
}
