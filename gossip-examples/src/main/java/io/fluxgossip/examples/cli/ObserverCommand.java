package io.fluxgossip.examples.cli;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Health;
import io.fluxgossip.Seeds;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.CannotListenException;
import io.fluxgossip.model.GossipException;
import io.fluxgossip.model.Limits;
import io.fluxgossip.rsocket.RSocketGossip;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import reactor.core.publisher.Mono;

/** A command that joins a running cluster as an observer, does its work, and leaves. */
@Command(mixinStandardHelpOptions = true, versionProvider = Main.Version.class, footer = ObserverCommand.VARIABLES)
abstract class ObserverCommand implements Callable<Integer> {

    private static final Duration START_LIMIT = Duration.ofSeconds(20);
    private static final Duration JOIN_LIMIT = Duration.ofSeconds(5);
    private static final Duration LEAVE_LIMIT = Duration.ofMillis(1_500);

    static final String VARIABLES =
            "%nThe environment variables GOSSIP_SEEDS, GOSSIP_CLUSTER, GOSSIP_SECRET_FILE, GOSSIP_TLS_CERT,"
                    + " GOSSIP_TLS_KEY and GOSSIP_TLS_CA apply if the option is not given.";

    @Option(
            names = "--seed",
            paramLabel = "host:port",
            split = ",",
            defaultValue = "${env:GOSSIP_SEEDS}",
            converter = Addresses.class,
            description = "Address of a member; can be repeated.")
    private List<Address> seeds = new ArrayList<>();

    @Option(
            names = "--cluster",
            defaultValue = "${env:GOSSIP_CLUSTER:-gossip}",
            description = "Name of the cluster (default: ${DEFAULT-VALUE}).")
    private String cluster = "";

    @Option(
            names = "--name",
            description = "Name under which the members see this command, and apply their rights (default: a name in"
                    + " the certificate, or cli- and a random number).")
    private Optional<String> name = Optional.empty();

    @Option(
            names = "--timeout",
            defaultValue = "30s",
            converter = Durations.class,
            description = "Longest time to wait for data, or for a confirmation (default: ${DEFAULT-VALUE}).")
    private Duration timeout = Duration.ZERO;

    @Option(names = "--json", description = "Print JSON lines.")
    private boolean json;

    @Mixin
    private SecurityOptions security = new SecurityOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** Does the work of the command, and returns its exit status. */
    abstract int run(ObservedCluster observed, Output out);

    /** Checks the arguments before a connection is opened; throws {@link IllegalArgumentException} if one is wrong. */
    void checkArguments() {}

    final boolean isJson() {
        return json;
    }

    @Override
    public Integer call() {
        GossipNode node = start();
        Thread leaveAtExit = new Thread(() -> leave(node), "leave");
        Runtime.getRuntime().addShutdownHook(leaveAtExit);
        try {
            awaitCluster(node);
            return run(
                    new ObservedCluster(node, timeout, warning -> Failures.say(spec.commandLine(), warning)),
                    new Output(spec.commandLine().getOut(), json));
        } catch (GossipException refused) {
            throw new CommandFailedException(String.valueOf(refused.getMessage()), refused);
        } finally {
            leave(node);
        }
    }

    private GossipNode start() {
        try {
            return BadArgumentException.check(() -> plan().startNow(START_LIMIT));
        } catch (CannotListenException failure) {
            throw new CommandFailedException(failure.getMessage(), failure);
        }
    }

    private RSocketGossip plan() {
        checkArguments();
        if (seeds.isEmpty()) {
            throw new IllegalArgumentException("--seed or GOSSIP_SEEDS must name a member");
        }
        if (timeout.isZero()) {
            throw new IllegalArgumentException("--timeout must be more than 0");
        }
        return security.guard(RSocketGossip.cluster(cluster))
                .observer()
                .name(name.or(security::certifiedName).orElse("cli-%08x".formatted(new SecureRandom().nextInt())))
                .socket(socket -> socket.withMaxMessageBytes(2 * Limits.MAX_ENTRY_BYTES))
                .seeds(Seeds.fixed(seeds.toArray(Address[]::new)));
    }

    private void awaitCluster(GossipNode node) {
        node.health()
                .any(health -> health.state() != Health.State.JOINING)
                .timeout(
                        JOIN_LIMIT,
                        Mono.error(() ->
                                new CommandFailedException("cannot join cluster '" + cluster + "' at " + seeds + ": "
                                        + security.withHint(String.join(
                                                "; ", node.currentHealth().reasons())))))
                .block();
    }

    /**
     * Announces the departure, so that the members need not detect it. Any write has already been confirmed, or
     * reported as failed.
     */
    private static void leave(GossipNode node) {
        if (!node.isDisposed()) {
            node.leave(LEAVE_LIMIT).onErrorComplete().block();
        }
    }
}
