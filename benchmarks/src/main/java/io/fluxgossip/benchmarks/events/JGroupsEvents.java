package io.fluxgossip.benchmarks.events;

import io.fluxgossip.benchmarks.clusters.peers.JGroupsPeer;
import io.fluxgossip.benchmarks.jvm.Ports;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;

/** JGroups: messages to the whole group. */
final class JGroupsEvents implements EventCluster {

    private final List<JChannel> channels = new ArrayList<>();
    private final int basePort = Ports.free();

    @Override
    public void start(Consumer<byte[]> subscriber) throws Exception {
        JChannel channel = JGroupsPeer.channel(channels.size(), basePort);
        channel.setReceiver(new Receiver() {
            @Override
            public void receive(Message message) {
                subscriber.accept(message.getObject());
            }
        });
        channel.connect("benchmark");
        channels.add(channel);
    }

    @Override
    public void send(byte[] payload) throws Exception {
        channels.get(0).send(new BytesMessage(null, payload));
    }

    @Override
    public void close() {
        channels.forEach(JChannel::close);
    }
}
