package io.fluxgossip.mvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.mvstore.DiskRoom.Use;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What fits on a disk as it fills. */
class DiskRoomTest {

    private static final long MB = 1 << 20;

    private record Fixed(long freeOnDisk, long file, long chunks, long used) implements DiskRoom.Sizes {}

    private static Fixed denseFileOf4MbBeside(long freeOnDisk) {
        return new Fixed(freeOnDisk, 4 * MB, 4 * MB, 4 * MB);
    }

    private static List<Use> usesOf(DiskRoom room) {
        return Stream.of(Use.values()).filter(use -> room.bytesFor(use) >= 0).toList();
    }

    @Test
    void fillingDiskLosesOneUseAfterTheOtherAndKeepsTheReserveForDeletes(@TempDir Path directory) {
        Reserve reserve = Reserve.beside(directory.resolve("n1.mv"));
        reserve.refill();

        Stream<List<Use>> states = LongStream.iterate(6 * MB, free -> free >= 0, free -> free - 4_096)
                .mapToObj(free -> usesOf(new DiskRoom(denseFileOf4MbBeside(free), reserve)))
                .distinct();

        assertThat(states)
                .containsExactly(
                        List.of(Use.values()), List.of(Use.PIECE, Use.END_OF_BATCH), List.of(Use.END_OF_BATCH));
        assertThat(usesOf(new DiskRoom(denseFileOf4MbBeside(0), Reserve.NONE))).isEmpty();
    }

    @Test
    void copyThatIsUnderWayNeedsNoRoomForAnotherOne() {
        DiskRoom room = new DiskRoom(denseFileOf4MbBeside(3 * MB), Reserve.NONE);
        assertThat(usesOf(room)).doesNotContain(Use.VALUES);

        room.onCopied("keys", MB);
        assertThat(usesOf(room)).contains(Use.VALUES);

        room.onCopiesEnded(Set.of("keys"));
        assertThat(usesOf(room)).doesNotContain(Use.VALUES);
    }

    @Test
    void replacedValuesNeedNoRoomForACopy() {
        DiskRoom room = new DiskRoom(denseFileOf4MbBeside(3 * MB), Reserve.NONE);
        long maxDataBytes = room.maxDataBytes(0);
        assertThat(maxDataBytes).isBetween(2 * MB, 3 * MB);

        room.setDataBytes(maxDataBytes);
        assertThat(usesOf(room)).contains(Use.VALUES);

        room.setDataBytes(maxDataBytes + 4_096);
        assertThat(usesOf(room)).doesNotContain(Use.VALUES);
    }

    @Test
    void fileIsShrunkInPlaceOnlyIfItsChunksFitThreeMoreTimes() {
        assertThat(new DiskRoom(denseFileOf4MbBeside(11 * MB), Reserve.NONE).canMoveChunks())
                .isFalse();
        assertThat(new DiskRoom(denseFileOf4MbBeside(13 * MB), Reserve.NONE).canMoveChunks())
                .isTrue();
    }

    @Test
    void fileThatLosesItsContentIsFirstSparseAndThenOversized() {
        Stream<List<Boolean>> states = LongStream.iterate(20 * MB, used -> used > 0, used -> used - MB)
                .mapToObj(used -> new DiskRoom(new Fixed(0, 20 * MB, used, used), Reserve.NONE))
                .map(room -> List.of(room.isSparse(), room.isOversized()))
                .distinct();

        assertThat(states).containsExactly(List.of(false, false), List.of(true, false), List.of(true, true));
    }
}
