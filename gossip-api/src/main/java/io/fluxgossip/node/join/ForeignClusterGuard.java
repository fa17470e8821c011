package io.fluxgossip.node.join;

import io.fluxgossip.Member;
import io.fluxgossip.model.Address;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.MemberStatus;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.node.connection.Dialer;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.protocol.message.Hello;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * Keeps two clusters with the same name apart when a node of one gets the address of a crashed member of the other.
 *
 * <p>A node goes on dialling a member that it has lost, since that may only be cut off. While it dials any member, its
 * hello has a <i>search</i>: checksums of the dialled addresses, of the runs of its members, and of its
 * seeds. The node at such an address refuses the connection, unless it is a known run, shares a member with the
 * caller, has a seed in common with the caller that is down, or has neither members nor seeds. A member at the address
 * of a seed is never sought. Safe from any thread.
 *
 * <p>Seeds are compared by their resolved addresses, since one host name stands for other nodes in each environment.
 * The name counts only if neither side can resolve it, as when its record has ended with the seed. A seed that is up
 * does not count: it gives the two nodes a member in common, unless its address was reused as well.
 */
public record ForeignClusterGuard(NodeId self, Members members, SeedSearch seeds, boolean hasSeeds) {

    /** The reason for refusing a search that this node cannot judge yet. */
    public static final String STARTING = "this node is still starting";

    /** Largest number of addresses, of members, and of seeds in a search. So it takes at most 2 kB of a hello. */
    private static final int MAX_LISTED = 128;

    /**
     * Number of further members, and of seeds, in the search of an ordinary dial. One that is refused in error is
     * repeated with all.
     */
    private static final int FEW_LISTED = 4;

    /** Returns the search for the hello of a node that uses this dialer; empty if it is dialling no member. */
    public Bytes search(Dialer dialer) {
        Set<String> dialled = dialer.addressesInProgress();
        if (dialled.isEmpty()) {
            return Bytes.EMPTY;
        }
        List<Member> sought = Stream.concat(
                        members.all().stream().filter(member -> member.state() != MemberStatus.LEFT),
                        members.forgotten().stream())
                .filter(member -> dialled.contains(member.address()) && !seeds.isSeed(member, dialer))
                .limit(MAX_LISTED)
                .toList();
        if (sought.isEmpty()) {
            return Bytes.EMPTY;
        }
        boolean isOrdinary = sought.stream().allMatch(Member::isPresent);
        int listed = isOrdinary ? Math.min(MAX_LISTED, sought.size() + FEW_LISTED) : MAX_LISTED;
        Stream<NodeId> known = Stream.concat(
                Stream.of(self),
                Stream.of(sought, members.present(), members.all())
                        .flatMap(Collection::stream)
                        .map(Member::id)
                        .distinct()
                        .limit(listed));
        List<Integer> checksums = Stream.of(
                        sought.stream().map(member -> ofAddress(member.address())),
                        known.map(ForeignClusterGuard::ofRun),
                        seeds.resolvedSeeds()
                                .limit(isOrdinary ? FEW_LISTED : MAX_LISTED)
                                .map(seed -> ofSeed(seed, dialer.ownAddress())))
                .flatMap(Function.identity())
                .toList();
        ByteBuffer search = ByteBuffer.allocate(Integer.BYTES * checksums.size());
        checksums.forEach(search::putInt);
        return Bytes.wrap(search.array());
    }

    /** Returns why this node refuses a caller that searches for another node; empty if it does not. */
    public Optional<String> refusalOf(Hello caller, Address ownAddress) {
        Set<Integer> search = new HashSet<>();
        ByteBuffer encoded = caller.search().asByteBuffer();
        while (encoded.remaining() >= Integer.BYTES) {
            search.add(encoded.getInt());
        }
        boolean isStranger = search.contains(ofAddress(ownAddress.toString()))
                && !search.contains(ofRun(self))
                && (members.presentCount() > 0 || hasSeeds)
                && members.all().stream().noneMatch(member -> search.contains(ofRun(member.id())))
                && seeds.resolvedSeedsThatAreDown()
                        .filter(seed -> !seed.equals(ownAddress))
                        .noneMatch(seed -> search.contains(ofSeed(seed, ownAddress)));
        if (isStranger && !members.hasLocalNodeJoined()) {
            return Optional.of(STARTING); // Its seeds may still lead it to the caller's cluster.
        }
        return isStranger
                ? Optional.of(ownAddress + " was the address of a lost member, and now belongs to " + self.name()
                        + ", which shares no member or seed with "
                        + caller.node().name()
                        + ". The two clusters stay apart; a common seed would merge them")
                : Optional.empty();
    }

    private static int ofAddress(String address) {
        return checksum("address " + address);
    }

    /** A loopback address means another node on each machine, so it is qualified with the host of the node. */
    private static int ofSeed(Address seed, Address ownAddress) {
        boolean needsHost = isLoopback(seed) && !isLoopback(ownAddress);
        return checksum("seed " + seed + (needsHost ? " on " + ownAddress.host() : ""));
    }

    private static boolean isLoopback(Address address) {
        return address.host().startsWith("127.")
                || address.host().equals("::1")
                || address.host().equals("localhost");
    }

    private static int ofRun(NodeId id) {
        return checksum("member " + id.name() + " " + id.generation());
    }

    private static int checksum(String text) {
        CRC32 crc = new CRC32();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return (int) crc.getValue();
    }
}
