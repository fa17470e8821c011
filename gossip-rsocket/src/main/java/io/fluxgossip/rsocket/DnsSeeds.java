package io.fluxgossip.rsocket;

import io.fluxgossip.Seeds;
import io.fluxgossip.model.Address;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.dns.DefaultDnsQuestion;
import io.netty.handler.codec.dns.DefaultDnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.DnsServerAddressStreamProvider;
import io.netty.resolver.dns.DnsServerAddressStreamProviders;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.netty.resources.LoopResources;

/** Creates {@link Seeds} from the SRV records of a DNS name. */
public final class DnsSeeds {

    /** An SRV record has priority, weight and port, two bytes each, and then the name of the target (RFC 2782). */
    private static final int PORT_OFFSET = 4;

    private static final int TARGET_OFFSET = 6;

    private DnsSeeds() {}

    /**
     * Returns all targets of the SRV records of a name, whatever their priority and weight. The name is resolved again
     * every 30 seconds; if that fails, the previous addresses stay.
     *
     * @param name such as {@code _gossip._tcp.shop.example}. Kubernetes creates such a name for each named port of a
     *     headless Service
     */
    public static Seeds srv(String name) {
        return srv(name, DnsServerAddressStreamProviders.platformDefault(), SearchDomains::ofThisMachine);
    }

    /**
     * Returns seeds from SRV records, with the given name servers.
     *
     * @param searchDomains returns the domains that are appended to a name that is not found as it is; may block
     */
    static Seeds srv(String name, DnsServerAddressStreamProvider servers, Callable<List<String>> searchDomains) {
        if (name.isBlank()) {
            throw new IllegalArgumentException("SRV records have a name, such as _gossip._tcp.shop.example");
        }
        return Seeds.lookedUp(
                name,
                Mono.using(
                                OneEventLoop::new,
                                loop -> Mono.using(
                                        () -> newResolver(loop, servers),
                                        resolver -> resolve(resolver, name, searchDomains),
                                        DnsNameResolver::close),
                                OneEventLoop::release)
                        .subscribeOn(OneEventLoop.NEW_THREAD));
    }

    /**
     * Resolves the name as it is, even if it is short. If that fails or finds nothing, and the name does not end with a
     * dot, the search domains are tried in order. If they find nothing either, the first result is reported.
     */
    private static Mono<List<Address>> resolve(
            DnsNameResolver resolver, String name, Callable<List<String>> searchDomains) {
        Mono<List<Address>> inSearchDomains = name.endsWith(".")
                ? Mono.empty()
                : Mono.fromCallable(searchDomains)
                        .subscribeOn(Schedulers.boundedElastic())
                        .flatMapIterable(all -> all)
                        .concatMap(
                                domain -> resolve(resolver, name + "." + domain).onErrorComplete())
                        .next();
        return resolve(resolver, name)
                .switchIfEmpty(inSearchDomains)
                .onErrorResume(failure -> inSearchDomains.switchIfEmpty(Mono.error(failure)));
    }

    private static DnsNameResolver newResolver(LoopResources resources, DnsServerAddressStreamProvider servers) {
        EventLoopGroup loops = resources.onClient(LoopResources.DEFAULT_NATIVE);
        return new DnsNameResolverBuilder(loops.next())
                .datagramChannelType(resources.onChannelClass(DatagramChannel.class, loops))
                .socketChannelType(
                        resources.onChannelClass(SocketChannel.class, loops)) // for answers that are truncated
                .nameServerProvider(servers)
                .build();
    }

    /** Resolves exactly this name. Completes empty if no record has a usable target. */
    private static Mono<List<Address>> resolve(DnsNameResolver resolver, String name) {
        return Mono.<List<Address>>create(sink -> resolver.resolveAll(new DefaultDnsQuestion(name, DnsRecordType.SRV))
                        .addListener((Future<List<DnsRecord>> records) -> {
                            try {
                                sink.success(parseAndRelease(records.get()));
                            } catch (ExecutionException failed) {
                                sink.error(records.cause());
                            } catch (RuntimeException unreadable) {
                                sink.error(new IOException("unreadable SRV record of " + name, unreadable));
                            }
                        }))
                .filter(found -> !found.isEmpty());
    }

    private static List<Address> parseAndRelease(List<DnsRecord> records) {
        List<Address> found = new ArrayList<>();
        try {
            for (DnsRecord record : records) {
                if (record instanceof DnsRawRecord raw && raw.type().equals(DnsRecordType.SRV)) {
                    parseAddress(raw.content()).ifPresent(found::add);
                }
            }
        } finally {
            records.forEach(ReferenceCountUtil::release);
        }
        return found;
    }

    /**
     * Returns the target of an SRV record; empty for port 0, and for the target ".", which means that the service is
     * not available (RFC 2782).
     */
    private static Optional<Address> parseAddress(ByteBuf content) {
        int port = content.getUnsignedShort(content.readerIndex() + PORT_OFFSET);
        // A slice would not do, since a compressed name refers to a position in the whole message.
        ByteBuf target = content.duplicate().skipBytes(TARGET_OFFSET);
        String host = DefaultDnsRecordDecoder.decodeName(target);
        String hostWithoutDot = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
        return port == 0 || hostWithoutDot.isEmpty()
                ? Optional.empty()
                : Optional.of(new Address(hostWithoutDot, port));
    }
}
