package io.fluxgossip.benchmarks.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fluxgossip.benchmarks.jvm.Certificates;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.net.ssl.SSLServerSocket;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.View;
import org.jgroups.blocks.ReplicatedHashMap;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.TCPPING;
import org.jgroups.util.DefaultSocketFactory;

/** A channel of JGroups from {@code tcp.xml}. State is a ReplicatedHashMap; events are messages to the group. */
final class JGroupsNode implements Node {

    private static final long STATE_TIMEOUT_MILLIS = 60_000;

    private final JChannel channel;

    JGroupsNode(int number, int port, boolean isTuned) throws Exception {
        channel = new JChannel("tcp.xml").name("node-" + number);
        InetAddress loopback = InetAddress.getLoopbackAddress();
        TCP transport = (TCP) channel.getProtocolStack().getTransport();
        transport.setBindAddress(loopback).setBindPort(port + number);
        // The diagnostics would join a multicast group, and take a further port for each node.
        transport.getDiagnosticsHandler().setEnabled(false);
        TCPPING discovery = channel.getProtocolStack().findProtocol(TCPPING.class);
        discovery.setInitialHosts(IntStream.rangeClosed(0, number)
                .mapToObj(node -> new InetSocketAddress(loopback, port + node))
                .toList());
        if (isTuned) {
            transport.getThreadPool().setMaxThreads(8);
            transport.tcpNodelay(true);
        }
    }

    /** Starts a tuned channel whose sockets use mutual TLS. */
    static JGroupsNode withTls(int number, int port) throws Exception {
        JGroupsNode node = new JGroupsNode(number, port, /* isTuned= */ true);
        DefaultSocketFactory sockets = new DefaultSocketFactory(new Certificates().context());
        sockets.setServerSocketConfigurator(server -> ((SSLServerSocket) server).setNeedClientAuth(true));
        node.channel.getProtocolStack().getTransport().setSocketFactory(sockets);
        return node;
    }

    @Override
    public State state() throws Exception {
        return state(false);
    }

    @Override
    public State confirmedState() throws Exception {
        return state(true);
    }

    private State state(boolean waitsForAll) throws Exception {
        ReplicatedHashMap<String, String> map = new ReplicatedHashMap<>(channel.connect(NAME));
        map.setBlockingUpdates(waitsForAll);
        map.start(STATE_TIMEOUT_MILLIS);
        return new MapState(map) {
            @Override
            public void subscribe(Consumer<String> subscriber) {
                map.addNotifier(new Notifier(subscriber));
            }
        };
    }

    @Override
    public Events events(Consumer<String> subscriber) throws Exception {
        channel.setReceiver(new Receiver() {
            @Override
            public void receive(Message message) {
                subscriber.accept(new String(message.getArray(), message.getOffset(), message.getLength(), UTF_8));
            }
        });
        channel.connect(NAME);
        return event -> channel.send(new BytesMessage(null, event.getBytes(UTF_8)));
    }

    @Override
    public int memberCount() {
        View view = channel.getView();
        return view == null ? 0 : view.size();
    }

    @Override
    public void close() {
        channel.close();
    }

    private record Notifier(Consumer<String> subscriber) implements ReplicatedHashMap.Notification<String, String> {
        @Override
        public void entrySet(String key, String value) {
            subscriber.accept(value);
        }

        @Override
        public void entryRemoved(String key) {}

        @Override
        public void viewChange(View view, List<Address> joined, List<Address> left) {}

        @Override
        public void contentsSet(Map<String, String> entries) {}

        @Override
        public void contentsCleared() {}
    }
}
