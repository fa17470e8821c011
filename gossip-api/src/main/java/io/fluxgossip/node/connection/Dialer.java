package io.fluxgossip.node.connection;

import io.fluxgossip.GossipNode;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.ConnectionRefusedException;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.protocol.context.RecentMap;
import io.fluxgossip.transport.Transport;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Opens outgoing connections, to seeds and to members, and remembers which node answered at each address. Callers that
 * need the same address at the same time share one attempt. Safe for any thread.
 */
public final class Dialer {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private static final int MAX_REMEMBERED_ADDRESSES = 4_096;

    private final Transport.Listener listener;
    private final NodeId self;
    private final Map<Address, Mono<Transport.Connection>> attemptsInProgress = new ConcurrentHashMap<>();

    /** The addresses to which a connection that this node has dialled is open. */
    private final Set<Address> connectedAddresses = ConcurrentHashMap.newKeySet();

    /**
     * Whether the failure that was last logged for an address was a refusal. If there are too many, all are removed,
     * and may be logged again.
     */
    private final Map<Address, Boolean> loggedFailures = new ConcurrentHashMap<>();

    /** The node that answered last at each dialled address. Beyond the limit, the oldest addresses are evicted. */
    private final Map<String, NodeId> lastNodeByAddress =
            Collections.synchronizedMap(new RecentMap<>(MAX_REMEMBERED_ADDRESSES));

    private volatile boolean isFinished;

    public Dialer(Transport.Listener listener, NodeId self) {
        this.listener = listener;
        this.self = self;
    }

    /** Returns the address at which this node listens. */
    public Address ownAddress() {
        return listener.address();
    }

    /** Returns the node that answered last at this address; null if none is remembered. */
    @Nullable
    public NodeId lastNodeAt(String address) {
        return lastNodeByAddress.get(address);
    }

    /** Returns all addresses behind a host name; see {@link Transport.Listener#resolve}. */
    public Mono<List<Address>> resolve(Address named) {
        return listener.resolve(named);
    }

    /** Returns whether a connection that this node has dialled to this address is open. */
    public boolean isConnectedTo(Address address) {
        return connectedAddresses.contains(address);
    }

    /** Returns the addresses that are being dialled. */
    public Set<String> addressesInProgress() {
        return attemptsInProgress.keySet().stream().map(Address::toString).collect(Collectors.toSet());
    }

    /** Dials an address, or joins the attempt that is in progress, and emits the connection after the handshake. */
    public Mono<Transport.Connection> connect(Address address) {
        return Mono.defer(() -> isFinished ? Mono.never() : attemptsInProgress.computeIfAbsent(address, this::dial));
    }

    /** Begins no further attempts, and completes when those in progress have ended. */
    Mono<Void> finish() {
        return Mono.defer(() -> {
            isFinished = true;
            return Mono.whenDelayError(List.copyOf(attemptsInProgress.values())).onErrorComplete();
        });
    }

    /**
     * Logs that an address cannot be reached, once until it is reached again, and once more if a node refuses there.
     */
    public void logFailureOnce(Address address, Throwable failure) {
        if (loggedFailures.size() >= MAX_REMEMBERED_ADDRESSES) {
            loggedFailures.clear();
        }
        boolean isRefusal = failure instanceof ConnectionRefusedException;
        if (loggedFailures.putIfAbsent(address, isRefusal) == null
                || (isRefusal && loggedFailures.replace(address, false, true))) {
            LOG.warn("{} cannot connect to {}, retrying: {}", self, address, GossipException.reasonOf(failure));
        }
    }

    private Mono<Transport.Connection> dial(Address address) {
        return listener.connect(address)
                .doOnNext(connection -> onConnected(address, connection))
                .doFinally(end -> attemptsInProgress.remove(address))
                .cache();
    }

    private void onConnected(Address address, Transport.Connection connection) {
        connectedAddresses.add(address);
        lastNodeByAddress.put(address.toString(), connection.peer().node());
        if (loggedFailures.remove(address) != null) {
            LOG.info("{} reaches {} now", self, address);
        }
        connection
                .onClose()
                .onErrorComplete()
                .doFinally(end -> connectedAddresses.remove(address))
                .subscribe();
    }
}
