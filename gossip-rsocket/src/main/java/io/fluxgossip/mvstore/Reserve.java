package io.fluxgossip.mvstore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.LoggerFactory;

/**
 * Holds space on the disk in a file beside the journal, so that deletes can be stored when another program has filled
 * the volume. The space is lent only for the moment of a commit, since that program would take it too.
 */
final class Reserve {

    /** A tool has no reserve. */
    static final Reserve NONE = new Reserve(Path.of(""), 0);

    private static final int BYTES = 512 << 10;

    private final Path file;
    private final int wantedBytes;
    private long heldBytes;

    private Reserve(Path file, int wantedBytes) {
        this.file = file;
        this.wantedBytes = wantedBytes;
        this.heldBytes = wantedBytes == 0 ? 0 : file.toFile().length();
    }

    static Reserve beside(Path journal) {
        return new Reserve(journal.resolveSibling("node.reserve"), BYTES);
    }

    long heldBytes() {
        return heldBytes;
    }

    long missingBytes() {
        return Math.max(0, wantedBytes - heldBytes);
    }

    /** Gives up what the disk lacks of so many free bytes. */
    void lend(long bytes) {
        long lacking = heldBytes == 0 ? 0 : bytes - file.toFile().getUsableSpace();
        if (lacking > 0) {
            resize(Math.max(0, heldBytes - lacking));
        }
    }

    /** Takes back as much as the disk has. */
    void refill() {
        if (missingBytes() > 0) {
            resize(wantedBytes);
        }
    }

    /** The bytes are random, since a file system may compress zeros. */
    private void resize(long bytes) {
        try (FileChannel channel = PrivateFiles.open(file)) {
            channel.truncate(bytes).position(channel.size());
            byte[] filling = new byte[(int) (bytes - channel.size())];
            ThreadLocalRandom.current().nextBytes(filling);
            channel.write(ByteBuffer.wrap(filling));
        } catch (IOException full) {
            LoggerFactory.getLogger(JournalFile.class)
                    .debug("the reserve {} cannot be resized: {}", file, full.toString());
        }
        heldBytes = file.toFile().length();
    }
}
