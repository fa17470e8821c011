package io.fluxgossip.examples.cli;

import io.fluxgossip.model.Address;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.rsocket.diagnosis.Diagnosis;
import io.fluxgossip.rsocket.diagnosis.Finding;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;
import reactor.core.publisher.Flux;

/** The command {@code gossip doctor}, which diagnoses connection problems and prints one line for each finding. */
@Command(
        name = "doctor",
        description =
                "Connects to addresses and prints which node answers, or what is wrong. Does not join the cluster."
                        + " The exit status is 1 if anything is wrong.",
        footer = ObserverCommand.VARIABLES,
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class)
final class DoctorCommand implements Callable<Integer> {

    private static final String NAME = "doctor";

    @Parameters(
            arity = "0..*",
            split = ",",
            defaultValue = "${env:GOSSIP_SEEDS}",
            paramLabel = "host:port",
            description = "Address of a node.")
    private List<String> addresses = new ArrayList<>();

    @Option(
            names = "--cluster",
            defaultValue = "${env:GOSSIP_CLUSTER:-gossip}",
            description = "Name of the cluster (default: ${DEFAULT-VALUE}).")
    private String cluster = "";

    @Option(
            names = "--name",
            description = "Name of the member whose certificate is used (default: a name in the certificate).")
    private Optional<String> name = Optional.empty();

    @Mixin
    private SecurityOptions security = new SecurityOptions();

    @Option(
            names = "--timeout",
            defaultValue = "5s",
            converter = Durations.class,
            description = "Longest time to wait for each answer (default: ${DEFAULT-VALUE}).")
    private Duration timeout = Duration.ZERO;

    @Option(names = "--json", description = "Print JSON lines.")
    private boolean json;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        RSocketGossip visitor = BadArgumentException.check(this::visitor);
        PrintWriter out = spec.commandLine().getOut();
        List<Diagnosis> diagnoses = BadArgumentException.check(() -> Flux.fromIterable(parsedAddresses())
                .flatMapSequential(visitor::diagnose)
                .doOnNext(diagnosis -> print(diagnosis, out))
                .collectList()
                .blockOptional()
                .orElseThrow());
        Optional<String> takenName = diagnoses.stream()
                .flatMap(one -> diagnoses.stream().filter(one::hasNameOf).map(other -> nameTaken(one, other)))
                .findFirst();
        takenName.ifPresent(line -> {
            out.println(line);
            out.flush();
        });
        return takenName.isEmpty() && diagnoses.stream().allMatch(Diagnosis::isWell) ? 0 : 1;
    }

    private RSocketGossip visitor() {
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("Missing required parameter: 'host:port', or GOSSIP_SEEDS");
        }
        String asked = name.or(security::certifiedName)
                .map(one -> one.startsWith("*") ? NAME + one.substring(1) : one)
                .orElse(NAME);
        return security.guard(RSocketGossip.cluster(clusterName()).name(asked))
                .socket(socket -> socket.withConnectTimeout(timeout));
    }

    /** An empty variable counts as one that is not set. */
    private String clusterName() {
        boolean isGiven = spec.commandLine().getParseResult().hasMatchedOption("--cluster");
        return cluster.isEmpty() && !isGiven ? "gossip" : cluster;
    }

    /** Picocli would report a wrong value of an optional parameter only as an unmatched argument. */
    private List<Address> parsedAddresses() {
        try {
            return addresses.stream()
                    .map(String::strip)
                    .map(new Addresses()::convert)
                    .toList();
        } catch (TypeConversionException wrong) {
            throw new IllegalArgumentException(wrong.getMessage(), wrong);
        }
    }

    private void print(Diagnosis diagnosis, PrintWriter out) {
        diagnosis.findings().forEach(finding -> out.println(line(diagnosis.address(), finding)));
        out.flush();
    }

    private String nameTaken(Diagnosis one, Diagnosis other) {
        String text = "another node has the same name, at " + other.address() + "; names must be unique";
        return line(one.address(), "name", true, text);
    }

    private String line(Address address, Finding finding) {
        String kind = finding.kind().name().toLowerCase(Locale.ROOT);
        return line(address, kind, finding.kind().isWrong(), security.withHint(finding.text()));
    }

    private String line(Address address, String kind, boolean isWrong, String text) {
        return json
                ? JsonLines.event("finding")
                        .put("address", address.toString())
                        .put("kind", kind)
                        .put("wrong", isWrong)
                        .put("text", text)
                        .toString()
                : address + (isWrong ? "  wrong  " : "  ok     ") + text;
    }
}
