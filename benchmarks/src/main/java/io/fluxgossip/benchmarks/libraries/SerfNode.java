package io.fluxgossip.benchmarks.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An agent of Serf in a child process. An update is a user event, sent by RPC and read from the log of each agent. */
final class SerfNode implements Node {

    private static final Pattern LOGGED = Pattern.compile("(EventMemberJoin|EventMemberFailed|user-event): (\\S+)");
    private static final int RPC_PORT_OFFSET = 100;

    private final Set<String> members = ConcurrentHashMap.newKeySet();
    private final Process agent;
    private final Socket rpc;
    private volatile Consumer<String> listener = value -> {};

    SerfNode(int number, int port, String profile) throws IOException {
        int rpcPort = port + RPC_PORT_OFFSET + number;
        String options = "-node=node-" + number + " -profile=" + profile + " -bind=127.0.0.1:" + (port + number)
                + " -rpc-addr=127.0.0.1:" + rpcPort + " -retry-interval=1s -retry-join=127.0.0.1:" + port;
        // The script kills the agent when stdin ends, and so however this JVM ends.
        String script =
                "trap '' HUP INT TERM; serf agent %s & exec >&-; read end; kill -KILL $!; wait".formatted(options);
        agent = new ProcessBuilder("sh", "-c", script)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        BufferedReader log = agent.inputReader(UTF_8);
        if (log.lines().noneMatch(line -> line.contains("agent running"))) {
            throw new IOException("serf has ended during its start, with " + options);
        }
        new Thread(() -> log.lines().map(LOGGED::matcher).filter(Matcher::find).forEach(this::onLogged)).start();
        rpc = new Socket(InetAddress.getLoopbackAddress(), rpcPort);
        rpc.setTcpNoDelay(true);
        call("handshake", Map.of("Version", 1));
    }

    private void onLogged(Matcher line) {
        switch (line.group(1)) {
            case "EventMemberJoin" -> members.add(line.group(2));
            case "EventMemberFailed" -> members.remove(line.group(2));
            default -> listener.accept(line.group(2));
        }
    }

    /** Sends a request in MessagePack, with numbers below 128. The few replies stay in the socket's buffer. */
    private synchronized void call(String command, Map<String, Object> body) throws IOException {
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        for (Map<String, Object> fields : List.of(Map.<String, Object>of("Command", command, "Seq", 0), body)) {
            request.write(0x80 | fields.size());
            fields.forEach((name, value) -> {
                pack(name, request);
                pack(value, request);
            });
        }
        request.writeTo(rpc.getOutputStream());
    }

    private static void pack(Object value, ByteArrayOutputStream out) {
        if (value instanceof Integer number) {
            out.write(number);
        } else {
            byte[] text = value.toString().getBytes(UTF_8);
            out.writeBytes(new byte[] {(byte) 0xda, (byte) (text.length >> 8), (byte) text.length});
            out.writeBytes(text);
        }
    }

    /** Returns a map that stays empty. The log shows only the name of an event, so the name carries the value. */
    @Override
    public State state() {
        return new MapState(Map.of()) {
            @Override
            public void put(String key, String value) {
                try {
                    call("event", Map.of("Name", value, "Payload", key));
                } catch (IOException ended) {
                    throw new UncheckedIOException(ended);
                }
            }

            @Override
            public void subscribe(Consumer<String> subscriber) {
                listener = subscriber;
            }
        };
    }

    @Override
    public Events events(Consumer<String> subscriber) {
        throw new UnsupportedOperationException("the user events of Serf are measured as state");
    }

    @Override
    public int memberCount() {
        return members.size();
    }

    @Override
    public void close() throws IOException {
        agent.getOutputStream().close();
        rpc.close();
    }
}
