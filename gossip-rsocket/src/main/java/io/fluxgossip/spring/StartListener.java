package io.fluxgossip.spring;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringApplicationRunListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;

/**
 * Runs the {@link ReadinessWait} of an application after Spring Boot has reported it as live, and before its runners. A
 * runner of its own could not be sure to be the first one.
 */
final class StartListener implements SpringApplicationRunListener, Ordered {

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public void started(ConfigurableApplicationContext context, @Nullable Duration timeTaken) {
        if (context.isActive()
                && !context
                        .getBeansOfType(
                                ReadinessWait.class, /* includeNonSingletons= */ false, /* allowEagerInit= */ false)
                        .values()
                        .stream()
                        .allMatch(ReadinessWait::await)) {
            throw abandon(context);
        }
    }

    /** Returns the exception that ends the start. The closing is no fault, so the thread ends without a stack trace. */
    private static RuntimeException abandon(ConfigurableApplicationContext context) {
        RuntimeException abandoned = new SpringApplication.AbandonedRunException(context);
        Thread.UncaughtExceptionHandler usual = Thread.currentThread().getUncaughtExceptionHandler();
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            if (!abandoned.equals(failure)) {
                usual.uncaughtException(thread, failure);
            }
        });
        return abandoned;
    }
}
