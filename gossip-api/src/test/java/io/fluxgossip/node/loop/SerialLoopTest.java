package io.fluxgossip.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A loop whose queue never empties still runs its follow-up work, and releases the calling thread. */
class SerialLoopTest {

    @Test
    void callerRunsOneBatchOfOtherThreadsTasksAndThenHandsOff() {
        List<Runnable> relief = new ArrayList<>();
        AtomicInteger tasks = new AtomicInteger();
        List<Integer> followUps = new ArrayList<>();
        SerialLoop loop = new SerialLoop(() -> followUps.add(tasks.get()), relief::add, 10);
        loop.run(() -> {
            tasks.incrementAndGet();
            CompletableFuture.runAsync(
                            () -> IntStream.range(1, 35).forEach(i -> loop.run(tasks::incrementAndGet)),
                            task -> new Thread(task).start())
                    .join();
        });
        assertThat(tasks).hasValue(10);
        relief.forEach(Runnable::run);
        assertThat(followUps).containsExactly(10, 20, 30, 35);
    }

    @Test
    void tasksSubmittedByTheRunningThreadAreNotHandedOff() {
        List<Runnable> relief = new ArrayList<>();
        AtomicInteger tasks = new AtomicInteger();
        SerialLoop loop = new SerialLoop(() -> {}, relief::add, 10);
        loop.run(() -> IntStream.range(0, 35).forEach(i -> loop.run(tasks::incrementAndGet)));
        assertThat(tasks).hasValue(35);
        assertThat(relief).isEmpty();
    }

    @Test
    void lanesTakeTurnsAndEachKeepsItsOrder() {
        SerialLoop loop = new SerialLoop(() -> {}, Runnable::run);
        List<Integer> order = new ArrayList<>();

        loop.run(() -> {
            IntStream.range(0, 5_000).forEach(call -> loop.run(() -> order.add(call)));
            IntStream.range(5_000, 10_000)
                    .forEach(frame -> loop.run(SerialLoop.Lane.BACKGROUND, () -> order.add(frame)));
        });

        assertThat(order.subList(0, 257)).contains(0, 5_000);
        assertThat(order).filteredOn(task -> task < 5_000).hasSize(5_000).isSorted();
        assertThat(order).filteredOn(task -> task >= 5_000).hasSize(5_000).isSorted();
    }

    @Test
    void callOvertakesAFloodOnlyIfNeitherItsThreadNorItsTopicIsInIt() {
        SerialLoop loop = new SerialLoop(() -> {}, Runnable::run);
        List<String> order = new ArrayList<>();
        List<CallSequence> topics = Stream.generate(CallSequence::new).limit(3).toList();
        topics.forEach(CallSequence::begin);

        loop.run(() -> {
            IntStream.range(0, 1_000).forEach(call -> loop.runReserved(() -> order.add("flood"), topics.get(0)));
            loop.runReserved(() -> order.add("same thread"), topics.get(1));
            CompletableFuture.runAsync(
                            () -> {
                                loop.runReserved(() -> order.add("unrelated"), topics.get(2));
                                loop.runReserved(() -> order.add("same topic"), topics.get(0));
                            },
                            task -> new Thread(task).start())
                    .join();
        });

        assertThat(order).startsWith("unrelated", "flood").endsWith("flood", "same thread", "same topic");
    }
}
