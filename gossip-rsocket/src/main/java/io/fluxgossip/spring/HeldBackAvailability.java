package io.fluxgossip.spring;

import io.fluxgossip.GossipNode;
import io.fluxgossip.node.NodeInternals;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationEventPublisher;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * The availability of an application that refuses traffic while a strict node is held back. What the application itself
 * has published applies again when the node is released.
 *
 * <p>Probes read the state from the nodes, so they never see the moment between Spring Boot's {@code ACCEPTING_TRAFFIC}
 * and a correction. Listeners get that correction as an event.
 */
final class HeldBackAvailability extends ApplicationAvailabilityBean
        implements SmartInitializingSingleton, DisposableBean {

    private static final long CORRECTION_DELAY_MILLIS = 100;

    private final ConfigurableListableBeanFactory beans;
    private final ApplicationEventPublisher events;
    private final Disposable.Composite subscriptions = Disposables.composite();
    private final Scheduler.Worker announcer = Schedulers.boundedElastic().createWorker();
    private volatile List<NodeInternals> nodes = List.of();

    /** Whether the last event that listeners have received is a refusal by this class. */
    private volatile boolean hasAnnouncedRefusal;

    HeldBackAvailability(ConfigurableListableBeanFactory beans, ApplicationEventPublisher events) {
        this.beans = beans;
        this.events = events;
    }

    @Override
    public void afterSingletonsInstantiated() {
        List<GossipNode> own = CreatedBeans.of(GossipNode.class, beans).stream()
                .filter(NodeInternals.class::isInstance)
                .toList();
        nodes = own.stream().map(NodeInternals.class::cast).toList();
        own.forEach(node -> subscriptions.add(node.health().subscribe(health -> announceIfChanged())));
    }

    private boolean isHeldBack() {
        return nodes.stream().anyMatch(NodeInternals::isHeldBack);
    }

    private boolean doesApplicationAccept() {
        AvailabilityChangeEvent<ReadinessState> last = super.getLastChangeEvent(ReadinessState.class);
        return last != null && last.getState() == ReadinessState.ACCEPTING_TRAFFIC;
    }

    @Override
    public <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> getLastChangeEvent(Class<S> type) {
        return type == ReadinessState.class && doesApplicationAccept() && isHeldBack()
                ? new AvailabilityChangeEvent<>(this, type.cast(ReadinessState.REFUSING_TRAFFIC))
                : super.getLastChangeEvent(type);
    }

    @Override
    public void onApplicationEvent(AvailabilityChangeEvent<?> event) {
        if (equals(event.getSource())) {
            return;
        }
        super.onApplicationEvent(event);
        if (event.getState() instanceof ReadinessState) {
            hasAnnouncedRefusal = false;
            announceIfChanged();
        }
    }

    /** Waits for a moment, so that the event of the application reaches all listeners before its correction. */
    private void announceIfChanged() {
        if (!announcer.isDisposed() && (hasAnnouncedRefusal || isHeldBack())) {
            announcer.schedule(this::announce, CORRECTION_DELAY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void announce() {
        boolean isHeldBack = isHeldBack();
        if (doesApplicationAccept() && isHeldBack != hasAnnouncedRefusal) {
            hasAnnouncedRefusal = isHeldBack;
            AvailabilityChangeEvent.publish(
                    events, this, isHeldBack ? ReadinessState.REFUSING_TRAFFIC : ReadinessState.ACCEPTING_TRAFFIC);
        }
    }

    @Override
    public void destroy() {
        subscriptions.dispose();
        announcer.dispose();
    }
}
