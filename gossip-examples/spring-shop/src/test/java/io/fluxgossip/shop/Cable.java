package io.fluxgossip.shop;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Forwards connections to a local port. While it is cut, all bytes wait, as in a network that drops packets. */
final class Cable implements AutoCloseable {

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private volatile CompletableFuture<?> whole = CompletableFuture.completedFuture(null);

    Cable(int target) throws IOException {
        run(() -> {
            while (true) {
                Socket from = server.accept();
                sockets.add(from);
                run(() -> forward(from, target));
            }
        });
    }

    private long forward(Socket from, int target) throws Exception {
        try (from) {
            Socket to = new Socket(server.getInetAddress(), target);
            sockets.add(to);
            run(() -> copy(to, from));
            return copy(from, to);
        }
    }

    /** A task ends with the exception of its closed socket. */
    @SuppressWarnings("FutureReturnValueIgnored")
    private void run(Callable<?> task) {
        threads.submit(task);
    }

    private long copy(Socket from, Socket to) throws Exception {
        long copied = 0;
        try (from;
                to) {
            InputStream in = from.getInputStream();
            byte[] buffer = new byte[8_192];
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                whole.get();
                to.getOutputStream().write(buffer, 0, length);
                copied += length;
            }
        }
        return copied;
    }

    int port() {
        return server.getLocalPort();
    }

    void cut() {
        whole = new CompletableFuture<>();
    }

    void mend() {
        whole.complete(null);
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdownNow();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
