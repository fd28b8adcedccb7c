import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * Estimates how many puts per second a machine allows any replicated store on grpc-netty. A server copies each put to
 * the other servers. All of them write it to disk and keep it in a hash map. That is no store: there is no order, no
 * revision, no history, no range and no recovery.
 *
 * <p>Arguments: a folder, this server's port, and the ports of the others. A server also uses its port plus one. It
 * prints a line when it listens for the others, and connects to them when its input ends.
 */
public final class UpperBound {

    /** Larger batches need fewer system calls. Of 0, 2 and 5 ms, this gave the most puts. */
    private static final long BATCH_NANOS = 2_000_000;

    private static final int BATCH_BYTES = 1 << 20;
    private static final int FILE_BYTES = 32 << 20;
    private static final byte[] RESPONSE = {10, 2, 24, 1};

    private record Put(ServerCall<byte[], byte[]> call, byte[] request) {}

    private final BlockingQueue<Put> queue = new LinkedBlockingQueue<>();
    private final Map<String, byte[]> requestsByKey = new ConcurrentHashMap<>();
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Path folder;

    private UpperBound(Path folder) {
        this.folder = folder;
    }

    public static void main(String[] arguments) throws Exception {
        UpperBound server = new UpperBound(Path.of(arguments[0]));
        int port = Integer.parseInt(arguments[1]);
        ServerSocketChannel listener = ServerSocketChannel.open().bind(address(port + 1));
        server.serve(port);
        System.out.println("listening");
        System.in.read();
        List<SocketChannel> peers = new ArrayList<>();
        for (int i = 2; i < arguments.length; i++) {
            Callable<Void> follower = () -> server.follow(listener.accept());
            new Thread(new FutureTask<>(follower)).start();
            peers.add(SocketChannel.open(address(Integer.parseInt(arguments[i]) + 1))
                    .setOption(StandardSocketOptions.TCP_NODELAY, true));
        }
        server.replicate(peers);
    }

    private void serve(int port) throws IOException {
        MethodDescriptor<byte[], byte[]> put = MethodDescriptor.newBuilder(new Bytes(), new Bytes())
                .setFullMethodName("etcdserverpb.KV/Put")
                .setType(MethodDescriptor.MethodType.UNARY)
                .build();
        NettyServerBuilder.forAddress(address(port))
                .channelType(NioServerSocketChannel.class)
                .bossEventLoopGroup(loop)
                .workerEventLoopGroup(loop)
                .directExecutor()
                .addService(ServerServiceDefinition.builder("etcdserverpb.KV")
                        .addMethod(put, (call, headers) -> {
                            call.request(1);
                            return new ServerCall.Listener<byte[]>() {
                                @Override
                                public void onMessage(byte[] request) {
                                    queue.add(new Put(call, request));
                                }
                            };
                        })
                        .build())
                .build()
                .start();
    }

    private void replicate(List<SocketChannel> peers) throws IOException, InterruptedException {
        FileChannel file = newFile();
        ByteBuffer buffer = ByteBuffer.allocateDirect(BATCH_BYTES);
        while (true) {
            List<Put> batch = new ArrayList<>(List.of(queue.take()));
            LockSupport.parkNanos(BATCH_NANOS);
            queue.drainTo(batch);
            buffer.clear().putInt(0);
            batch.forEach(put -> buffer.putInt(put.request().length).put(put.request()));
            buffer.putInt(0, buffer.position() - Integer.BYTES).flip();
            for (SocketChannel peer : peers) {
                peer.write(buffer.position(0));
            }
            store(file, buffer.position(Integer.BYTES));
            for (SocketChannel peer : peers) {
                read(peer, buffer, 1);
            }
            loop.execute(() -> batch.forEach(put -> {
                put.call().sendHeaders(new Metadata());
                put.call().sendMessage(RESPONSE);
                put.call().close(Status.OK, new Metadata());
            }));
        }
    }

    private Void follow(SocketChannel peer) throws IOException {
        peer.setOption(StandardSocketOptions.TCP_NODELAY, true);
        FileChannel file = newFile();
        ByteBuffer buffer = ByteBuffer.allocateDirect(BATCH_BYTES);
        while (true) {
            int length = read(peer, buffer, Integer.BYTES).getInt();
            store(file, read(peer, buffer, length));
            peer.write(buffer.clear().limit(1));
        }
    }

    /** The file is written once and then reused, so that a sync never has to update its size. */
    private FileChannel newFile() throws IOException {
        FileChannel file = FileChannel.open(Files.createTempFile(folder, "log", ""), StandardOpenOption.WRITE);
        file.write(ByteBuffer.allocate(FILE_BYTES));
        file.force(true);
        return file.position(0);
    }

    private void store(FileChannel file, ByteBuffer batch) throws IOException {
        if (file.position() > FILE_BYTES - BATCH_BYTES) {
            file.position(0);
        }
        file.write(batch.duplicate());
        file.force(false);
        while (batch.hasRemaining()) {
            byte[] request = new byte[batch.getInt()];
            batch.get(request);
            // A request begins with the tag and the length of its key. The keys of load.go are short.
            requestsByKey.put(new String(request, 2, request[1], StandardCharsets.ISO_8859_1), request);
        }
    }

    private static ByteBuffer read(SocketChannel from, ByteBuffer into, int length) throws IOException {
        into.clear().limit(length);
        while (into.hasRemaining()) {
            if (from.read(into) < 0) {
                throw new EOFException();
            }
        }
        return into.flip();
    }

    private static InetSocketAddress address(int port) {
        return new InetSocketAddress("127.0.0.1", port);
    }

    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {

        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream in) {
            try {
                return in.readNBytes(in.available());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
