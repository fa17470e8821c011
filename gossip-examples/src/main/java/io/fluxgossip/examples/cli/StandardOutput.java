package io.fluxgossip.examples.cli;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Standard output, which remembers why a write has failed. A {@code PrintStream} would hide the reason. */
final class StandardOutput extends OutputStream {

    private final OutputStream out = new FileOutputStream(FileDescriptor.out);
    private volatile @Nullable String failure;

    @Override
    public void write(int single) throws IOException {
        write(new byte[] {(byte) single}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            out.write(bytes, offset, length);
        } catch (IOException failed) {
            failure = String.valueOf(failed.getMessage());
            throw failed;
        }
    }

    /** Returns why output was lost; empty if none was, or if the reader has closed its pipe, as {@code head} does. */
    Optional<String> loss() {
        return Optional.ofNullable(failure).filter(reason -> !reason.contains("pipe"));
    }
}
