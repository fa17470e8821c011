package io.fluxgossip.spring.cloud;

import io.fluxgossip.GossipNode;
import io.fluxgossip.spring.settings.TopicBackedBean;
import java.util.UUID;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Schedulers;
import reactor.util.Logger;
import reactor.util.Loggers;

/**
 * Publishes a {@link HeartbeatEvent} when the instances of a service have changed. Spring Cloud Gateway reads the
 * services again only then.
 */
final class HeartbeatEventPublisher implements SmartLifecycle, TopicBackedBean {

    private static final Logger LOG = Loggers.getLogger(GossipNode.class);

    private final Services services;
    private final ApplicationEventPublisher events;
    private volatile Disposable watching = Disposables.disposed();
    private volatile boolean hasPublished;

    HeartbeatEventPublisher(Services services, ApplicationEventPublisher events) {
        this.services = services;
        this.events = events;
    }

    /** Listeners may block. Changes that happen meanwhile lead to one further event. */
    @Override
    public void start() {
        watching = services.changedServices()
                .onBackpressureLatest()
                .publishOn(Schedulers.boundedElastic(), 1)
                .subscribe(service -> publish());
    }

    /** Listeners ignore an event whose value equals that of the last one. */
    private void publish() {
        try {
            events.publishEvent(new HeartbeatEvent(this, UUID.randomUUID()));
        } catch (RuntimeException failure) {
            LOG.warn("a listener has failed for a change of the services", failure);
        }
        hasPublished = true;
    }

    @Override
    public String topicName() {
        return Services.OFFERS.name();
    }

    @Override
    public boolean isUpToDate() {
        return hasPublished || services.current().isEmpty();
    }

    @Override
    public void stop() {
        watching.dispose();
    }

    @Override
    public boolean isRunning() {
        return !watching.isDisposed();
    }
}
