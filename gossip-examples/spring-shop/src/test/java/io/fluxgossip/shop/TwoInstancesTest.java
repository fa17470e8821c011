package io.fluxgossip.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.fixtures.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the table on two instances in docs/production.md, with real processes and the settings of that page.
 */
class TwoInstancesTest {

    private static final Duration LIMIT = RunningShop.LIMIT.multipliedBy(2);

    private static final Path PAGE = Path.of("../../docs/production.md");
    private static final int READY = 200;
    private static final int NOT_READY = 503;

    private final List<ShopProcess> started = new ArrayList<>();

    @TempDir
    private Path folder = Path.of("");

    @AfterEach
    void stop() throws IOException {
        for (ShopProcess shop : started) {
            shop.close();
        }
    }

    private static String firstBlock(String language) throws IOException {
        return Files.readString(PAGE).split("```" + language + "\n", -1)[1].split("```", -1)[0];
    }

    private ShopProcess start(@Nullable ShopProcess seed) throws IOException {
        ShopProcess shop = new ShopProcess(ShopApplication.class, "shop-" + started.size(), folder, seed);
        started.add(shop);
        Await.until(shop.name + " runs", LIMIT, () -> seed == null ? shop.readiness() != 0 : shop.readiness() == READY);
        return shop;
    }

    private static void awaitImportBy(ShopProcess shop) {
        Await.until(
                "the singleton has run on " + shop.name,
                LIMIT,
                () -> shop.get("/catalog").contains(shop.name));
    }

    @Test
    void theImportOfThePageIsThatOfTheShop() throws IOException {
        assertThat(Path.of("src/main/java/io/fluxgossip/shop/Catalog.java"))
                .content()
                .containsIgnoringWhitespaces(Files.readString(Path.of("../../docs/singletons.md"))
                        .split("## Wait for the first import", -1)[1]
                        .split("```java\n", -1)[1]
                        .split("```", -1)[0]);
    }

    /** One test, since each start of a process takes seconds. */
    @Test
    @Tag("long")
    @DisabledOnOs(OS.WINDOWS)
    void eachCellOfTheTableHolds() throws IOException {
        Files.writeString(folder.resolve("production.yaml"), firstBlock("yaml"));
        ShopProcess first = start(null);
        ShopProcess second = start(first);
        ShopProcess third = deploy(first, second);
        cutOff(second, third);
        ShopProcess last = crash(second, third);
        restart(third, last);
    }

    @Test
    @Tag("long")
    @DisabledOnOs(OS.WINDOWS)
    void versionThatCannotReadTheStateFailsItsProbeAndLeavesTheStateWhole() throws IOException {
        Files.writeString(folder.resolve("production.yaml"), firstBlock("yaml"));
        ShopProcess first = start(null);
        ShopProcess second = start(first);
        for (int i = 0; i < 10; i++) {
            assertThat(second.put("/flags/flag" + i + "?everywhere", "true")).isTrue();
        }

        ShopProcess wrong = new ShopProcess(WrongShop.class, "wrong", folder, first);
        started.add(wrong);
        Await.until(
                "the reason",
                LIMIT,
                () -> wrong.readiness() != 0 && wrong.get("/actuator/gossip").contains("is held back"));
        assertThat(wrong.put("/flags/flag0", "false")).isFalse();
        assertThat(wrong.readiness()).isEqualTo(NOT_READY);
        wrong.terminate();

        assertThat(List.of(first, second)).allSatisfy(old -> {
            assertThat(old.readiness()).isEqualTo(READY);
            assertThat(old.view().split(":true", -1)).hasSize(11);
            assertThat(old.get("/catalog")).contains("Green tea");
        });
    }

    /** Returns the instance that replaces the old one. */
    private ShopProcess deploy(ShopProcess old, ShopProcess other) throws IOException {
        assertThat(other.get("/catalog")).contains("Green tea");
        assertThat(other.put("/flags/sale?everywhere", "true")).isTrue();

        ShopProcess fresh = start(other);
        assertThat(fresh.view()).contains("\"sale\":true");
        assertThat(fresh.get("/prices/tea")).isEqualTo("2.50");
        old.terminate();

        assertThat(other.put("/flags/deployed?everywhere", "true")).isTrue();
        assertThat(fresh.view()).contains("\"deployed\":true");
        Await.until(
                "the singleton has left", LIMIT, () -> !other.get("/catalog").contains(old.name));
        assertThat(other.put("/prices/tea", "3.00")).isTrue();
        Await.until("the eviction", LIMIT, () -> fresh.get("/prices/tea").equals("3.00"));
        return fresh;
    }

    private void cutOff(ShopProcess one, ShopProcess other) {
        List<ShopProcess> both = List.of(one, other);
        both.forEach(shop -> shop.cable.cut());

        assertThat(one.put("/flags/sale?everywhere", "true")).isFalse();
        assertThat(one.put("/prices/tea", "4.00")).isTrue();
        both.forEach(shop -> Await.until("it is alone", LIMIT, () -> shop.put("/flags/alone?everywhere", "true")));
        assertThat(other.put("/flags/sale", "false")).isTrue();
        both.forEach(TwoInstancesTest::awaitImportBy);
        assertThat(both).allMatch(shop -> shop.readiness() == READY);
        assertThat(one.view()).contains("\"sale\":true");
        Await.until(
                "the failure has cleared the cache",
                LIMIT,
                () -> other.get("/prices/tea").equals("4.00"));
        assertThat(one.put("/prices/tea", "5.00")).isTrue();
        assertThat(other.get("/prices/tea")).isEqualTo("4.00");

        both.forEach(shop -> shop.cable.mend());
        Await.until("the later write wins", LIMIT, () -> one.view().contains("\"sale\":false"));
        Await.until("the eviction", LIMIT, () -> other.get("/prices/tea").equals("5.00"));
    }

    /** Returns the instance that replaces the crashed one. */
    private ShopProcess crash(ShopProcess crashed, ShopProcess other) throws IOException {
        Await.until(
                "they are one cluster",
                LIMIT,
                () -> crashed.put("/flags/healed?everywhere", "true")
                        && other.view().contains("healed")
                        && other.get("/catalog").equals(crashed.get("/catalog")));
        crashed.close();

        assertThat(other.put("/flags/crashed?everywhere", "true")).isFalse();
        assertThat(other.view()).contains("\"crashed\":true");
        Await.until("it is alone", LIMIT, () -> other.put("/flags/crashed?everywhere", "true"));
        awaitImportBy(other);
        assertThat(other.readiness()).isEqualTo(READY);
        assertThat(other.put("/prices/tea", "6.00")).isTrue();

        ShopProcess fresh = start(other);
        assertThat(fresh.view()).contains("\"crashed\":true");
        assertThat(fresh.get("/prices/tea")).isEqualTo("6.00");
        return fresh;
    }

    private void restart(ShopProcess one, ShopProcess other) throws IOException {
        one.close();
        other.close();
        Files.writeString(folder.resolve("database/tea"), "7.00");

        ShopProcess first = start(null);
        Await.until("the first has begun a cluster", LIMIT, () -> first.readiness() == READY);
        ShopProcess second = start(first);

        assertThat(second.view()).doesNotContain("sale");
        assertThat(first.get("/catalog")).contains("Green tea").containsAnyOf(first.name, second.name);
        assertThat(first.put("/flags/sale?everywhere", "true")).isTrue();
        assertThat(second.get("/prices/tea")).isEqualTo("7.00");
    }

    /** The instances have only the default readiness probe, and a client sends requests to each one that it lets in. */
    @Test
    @Tag("long")
    @DisabledOnOs(OS.WINDOWS)
    void rollingUpdateServesNoIncompleteTopicAndLogsNoWarning() throws IOException {
        Files.writeString(folder.resolve("production.yaml"), """
            fluxgossip: {name: "${HOSTNAME}", keys: "${GOSSIP_KEY}"}
            management.endpoint.health.group.readiness.include: readinessState
            """);
        List<ShopProcess> serving = new ArrayList<>(List.of(start(null)));
        Await.until("the first instance is ready", LIMIT, () -> serving.get(0).readiness() == READY);
        serving.add(start(serving.get(0)));
        int flags = 200;
        for (int i = 0; i < flags; i++) {
            assertThat(serving.get(0).put("/flags/flag" + i + "?everywhere", "true"))
                    .isTrue();
        }

        for (int replaced = 0; replaced < 2; replaced++) {
            ShopProcess fresh = new ShopProcess(ShopApplication.class, "new-" + replaced, folder, serving.get(1));
            started.add(fresh);
            serving.add(fresh);
            Await.until("the new instance serves", LIMIT, () -> {
                List<ShopProcess> ready = serving.stream()
                        .filter(shop -> shop.readiness() == READY)
                        .toList();
                assertThat(ready)
                        .allSatisfy(shop ->
                                assertThat(shop.view().split(":true", -1)).hasSize(flags + 1));
                return ready.contains(fresh);
            });
            serving.remove(0).terminate();
        }

        for (ShopProcess shop : started) {
            assertThat(Files.readAllLines(folder.resolve(shop.name + ".log")))
                    .noneMatch(line -> line.contains(" WARN ") || line.contains(" ERROR "));
        }
    }
}
