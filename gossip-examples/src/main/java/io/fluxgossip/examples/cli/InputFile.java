package io.fluxgossip.examples.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** A file that an argument names; {@code -} is standard input. */
record InputFile(String name) {

    /** Reads the content of a file. */
    interface Parser<T> {
        T parse(InputStream in) throws IOException;
    }

    /** Returns the content, or throws a {@link BadArgumentException} that says why it cannot be read. */
    <T> T read(Parser<T> parser) {
        try (InputStream in = name.equals("-") ? System.in : Files.newInputStream(Path.of(name))) {
            return parser.parse(in);
        } catch (NoSuchFileException missing) {
            throw new BadArgumentException("cannot read " + name + ": no such file");
        } catch (AccessDeniedException denied) {
            throw new BadArgumentException("cannot read " + name + ": permission denied");
        } catch (IOException failure) {
            throw new BadArgumentException("cannot read " + name + ": " + failure.getMessage());
        }
    }
}
