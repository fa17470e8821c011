package io.fluxgossip.spring.features;

import dev.openfeature.sdk.NoOpProvider;
import dev.openfeature.sdk.OpenFeatureAPI;
import dev.openfeature.sdk.ProviderState;
import io.fluxgossip.spring.settings.TopicBackedBean;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.SmartLifecycle;

/**
 * Ties the default provider of OpenFeature, which is global, to an application context. Spring's tests keep several
 * contexts, and start the one whose turn it is again. A context that has ended leaves no provider behind.
 */
final class Registration implements SmartLifecycle, DisposableBean, TopicBackedBean {

    /** Longest time for which a restart waits for the provider. That needs a moment unless its topic is not ready. */
    private static final Duration RESTART_LIMIT = Duration.ofSeconds(2);

    private static final Duration CHECK_PAUSE = Duration.ofMillis(2);

    private volatile GossipFeatureProvider provider;
    private volatile boolean isRunning;
    private volatile boolean wasStopped;

    Registration(GossipFeatureProvider provider) {
        this.provider = provider;
    }

    private boolean isDefault() {
        return provider.equals(OpenFeatureAPI.getInstance().getProvider());
    }

    @Override
    public String topicName() {
        return provider.flags().name();
    }

    /** OpenFeature initializes a provider on a thread of its own, and serves the defaults until that has ended. */
    @Override
    public boolean isUpToDate() {
        ProviderState state = OpenFeatureAPI.getInstance().getClient().getProviderState();
        return !isDefault() || state == ProviderState.READY || state == ProviderState.STALE;
    }

    /** A provider that was replaced has been shut down for good, so this registers a copy. */
    @Override
    public void start() {
        if (wasStopped && !isDefault()) {
            provider = provider.copy();
            OpenFeatureAPI.getInstance().setProvider(provider);
            awaitProvider();
        }
        isRunning = true;
    }

    private void awaitProvider() {
        long startNanos = System.nanoTime();
        while (!isUpToDate() && System.nanoTime() - startNanos < RESTART_LIMIT.toNanos()) {
            LockSupport.parkNanos(CHECK_PAUSE.toNanos());
        }
    }

    @Override
    public void stop() {
        isRunning = false;
        wasStopped = true;
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    @Override
    public void destroy() {
        if (isDefault()) {
            OpenFeatureAPI.getInstance().setProvider(new NoOpProvider());
        }
    }
}
