package io.fluxgossip.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the quotations in the comments of storms and their checkers are in the manual. A quotation is a text of
 * several words in double quotes, in which {@code [...]} stands for an omission within a paragraph. Case, line breaks,
 * markup and the punctuation at the end do not matter.
 */
class StormQuotationsTest {

    private static final Path ROOT = Path.of("..");
    private static final List<String> MODULES =
            List.of("gossip-protocol", "gossip-api", "gossip-rsocket", "simulator", "benchmarks", "compatibility");

    /** Matches literals as well as comments, so that a comment mark within a literal begins no comment. */
    private static final Pattern LITERAL_OR_COMMENT = Pattern.compile(
            "(?s)\"\"\".*?\"\"\"|\"(?:[^\"\\\\]|\\\\.)*+\"|'\\\\?.'|/\\*.*?\\*/|//[^\n]*(?:\n *//[^\n]*)*+");

    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"");

    private static final String PAGE = """
            A **full** node [refuses](limits.md#full-topics) entries, and
            `ready()` waits for room.

            | Cause | Effect |
            |---|---|
            | The disk fails. | Writes fail. |
            """;

    private record Quotation(String file, int line, String text) {

        boolean isIn(List<String> paragraphs) {
            String[] parts = plain(text).replaceAll("[.,:;]$", "").split(" ?\\[\\.\\.\\.] ?", -1);
            Pattern inOrder = Pattern.compile(
                    String.join(".*", Stream.of(parts).map(Pattern::quote).toList()));
            return paragraphs.stream().anyMatch(inOrder.asPredicate());
        }

        @Override
        public String toString() {
            return file + ":" + line + ": \"" + text + "\"";
        }
    }

    @Test
    void eachQuotationOfAStormIsInTheManual() throws IOException {
        List<String> manual = manual();
        List<Quotation> quotations = quotationsOfStorms();

        assertThat(quotations)
                .hasSizeGreaterThan(100)
                .anyMatch(quotation -> quotation.file().endsWith("/Exemption.java"));
        assertThat(quotations)
                .filteredOn(quotation -> !quotation.isIn(manual))
                .as("quotations that are not in the manual; quote today's sentence, or remove the exception")
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a full node refuses entries",
                "Entries, and ready() waits.",
                "and {@code ready()} waits",
                "A full node [...] waits for room.",
                "The disk fails. Writes fail."
            })
    void quotationMatchesDespiteMarkupLineBreaksAndOmissions(String text) {
        assertThat(new Quotation("Storm.java", 1, text).isIn(paragraphsOf(PAGE)))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a full node accepts entries",
                "A full node waits for room.",
                "waits for room [...] a full node",
                "A full node [...] Writes fail."
            })
    void quotationWithOtherWordsOrderOrParagraphDoesNotMatch(String text) {
        assertThat(new Quotation("Storm.java", 1, text).isIn(paragraphsOf(PAGE)))
                .isFalse();
    }

    @Test
    void quotationsAreFoundInCommentsOnlyWithTheirLines() {
        String source = """
                /**
                 * Checks "the first
                 * sentence", but not a "word".
                 */
                check('"', "a literal // with", "a comment mark"); // "at the end"
                // "Over two
                // lines" and "one more"
                """;

        assertThat(quotationsIn("Storm.java", source))
                .map(Quotation::toString)
                .containsExactly(
                        "Storm.java:2: \"the first sentence\"",
                        "Storm.java:5: \"at the end\"",
                        "Storm.java:6: \"Over two lines\"",
                        "Storm.java:7: \"one more\"");
    }

    private static List<String> manual() throws IOException {
        List<String> paragraphs = new ArrayList<>();
        for (String place : List.of("docs", "README.md", "SECURITY.md")) {
            for (Path page : filesIn(ROOT.resolve(place), ".md")) {
                paragraphs.addAll(paragraphsOf(Files.readString(page)));
            }
        }
        return paragraphs;
    }

    /** Splits a page into paragraphs and rows of tables, in plain text. */
    private static List<String> paragraphsOf(String page) {
        return Stream.of(page.split("\\R{2,}+|\\R\\|", -1))
                .map(StormQuotationsTest::plain)
                .toList();
    }

    private static String plain(String text) {
        return text.replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1")
                .replaceAll("\\{@\\w+ #?([^}]*)}", "$1")
                .replaceAll("[`*]", "")
                .replaceAll("[\\s|]+", " ")
                .toLowerCase(Locale.ROOT);
    }

    /** Returns the quotations in all packages {@code storm}, and in other classes that are named as storms. */
    private static List<Quotation> quotationsOfStorms() throws IOException {
        List<Quotation> quotations = new ArrayList<>();
        for (String module : MODULES) {
            for (Path file : filesIn(ROOT.resolve(module + "/src"), ".java")) {
                String name = ROOT.relativize(file).toString().replace('\\', '/');
                if (name.matches(".*(/storm/.*|Storm(Test)?\\.java)")) {
                    quotations.addAll(quotationsIn(name, Files.readString(file)));
                }
            }
        }
        return quotations;
    }

    private static List<Quotation> quotationsIn(String file, String source) {
        List<Quotation> quotations = new ArrayList<>();
        for (MatchResult token : LITERAL_OR_COMMENT.matcher(source).results().toList()) {
            String comment = token.group().startsWith("/") ? token.group() : "";
            for (MatchResult quoted : QUOTED.matcher(comment).results().toList()) {
                String text = quoted.group(1).replaceAll("\\s*\n\\s*(//|\\*)\\s*", " ");
                int line = source.substring(0, token.start() + quoted.start()).split("\n", -1).length;
                if (text.contains(" ")) {
                    quotations.add(new Quotation(file, line, text));
                }
            }
        }
        return quotations;
    }

    private static List<Path> filesIn(Path place, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(place)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }
}
