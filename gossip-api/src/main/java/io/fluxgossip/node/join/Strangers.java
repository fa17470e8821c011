package io.fluxgossip.node.join;

import io.fluxgossip.Member;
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
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * Keeps two clusters with the same name apart when a node of one gets the address of a crashed member of the other.
 *
 * <p>A node goes on dialling a member that it has lost, since that may only be cut off. While it dials any member, its
 * hello has a <i>search</i>: checksums of the dialled addresses, and of the names and runs of its members. The node at
 * such an address refuses the connection, unless it has a known name, shares a member with the caller, or has neither
 * members nor seeds. The addresses of seeds are never part of a search. Safe from any thread.
 */
public final class Strangers {

    /** Largest number of addresses, and of members, in a search. So it takes at most 1.5 kB of a hello. */
    private static final int MAX_LISTED = 128;

    /**
     * Number of further members in the search of an ordinary dial. One that is refused in error is repeated with all.
     */
    private static final int FEW_LISTED = 4;

    private final NodeId self;
    private final Members members;
    private final SeedSearch seeds;
    private final boolean hasSeeds;

    public Strangers(NodeId self, Members members, SeedSearch seeds, boolean hasSeeds) {
        this.hasSeeds = hasSeeds;
        this.self = self;
        this.members = members;
        this.seeds = seeds;
    }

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
        int listed = sought.stream().allMatch(Member::isPresent)
                ? Math.min(MAX_LISTED, sought.size() + FEW_LISTED)
                : MAX_LISTED;
        Stream<NodeId> known = Stream.concat(
                Stream.of(self),
                Stream.of(sought, members.present(), members.all())
                        .flatMap(Collection::stream)
                        .map(Member::id)
                        .distinct()
                        .limit(listed));
        List<Integer> checksums = Stream.concat(
                        sought.stream().map(member -> ofAddress(member.address())),
                        known.flatMap(id -> Stream.of(ofName(id), ofRun(id))))
                .toList();
        ByteBuffer search = ByteBuffer.allocate(Integer.BYTES * checksums.size());
        checksums.forEach(search::putInt);
        return Bytes.wrap(search.array());
    }

    /** Returns why this node refuses a caller that searches for another node; empty if it does not. */
    public Optional<String> refusalOf(Hello caller, String ownAddress) {
        Set<Integer> search = new HashSet<>();
        ByteBuffer encoded = caller.search().asByteBuffer();
        while (encoded.remaining() >= Integer.BYTES) {
            search.add(encoded.getInt());
        }
        boolean isStranger = search.contains(ofAddress(ownAddress))
                && !search.contains(ofName(self))
                && (members.presentCount() > 0 || (hasSeeds && seeds.mayHaveOthers()))
                && members.all().stream().noneMatch(member -> search.contains(ofRun(member.id())));
        return isStranger
                ? Optional.of(ownAddress + " was the address of a lost member, and now belongs to " + self.name()
                        + ", which shares no member with " + caller.node().name()
                        + ". The two clusters stay apart; a common seed would merge them")
                : Optional.empty();
    }

    private static int ofAddress(String address) {
        return checksum("address " + address);
    }

    private static int ofName(NodeId id) {
        return checksum("name " + id.name());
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
