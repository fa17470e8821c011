package io.fluxgossip.spring;

import java.lang.reflect.InvocationTargetException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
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
            // Launchers call the main method by reflection.
            if (abandoned.equals(failure instanceof InvocationTargetException ? failure.getCause() : failure)) {
                hideFromDevtools(thread, failure);
            } else {
                usual.uncaughtException(thread, failure);
            }
        });
        return abandoned;
    }

    /**
     * Devtools keeps whatever the main method throws in a field of its thread, and has no API for an abandoned start.
     * It would repeat that start at the next change of a file, while the restarted application is running.
     */
    private static void hideFromDevtools(Thread launcher, Throwable failure) {
        DirectFieldAccessor fields = new DirectFieldAccessor(launcher);
        if (fields.isWritableProperty("error") && failure.equals(fields.getPropertyValue("error"))) {
            fields.setPropertyValue("error", null);
        }
    }
}
