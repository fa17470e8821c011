package io.fluxgossip.spring.events;

import io.fluxgossip.EventSpec;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Marks a type of application events that all instances of the service receive. The application also defines an {@link
 * EventSpec} bean for this type:
 *
 * <pre>{@code
 * @ClusterEvent
 * record OrderPlaced(String order) {}
 *
 * @Bean
 * EventSpec<OrderPlaced> orders() {
 *     return TopicSpec.events("orders", Codec.json(OrderPlaced.class));
 * }
 * }</pre>
 *
 * <p>An event that is published with {@link ApplicationEventPublisher#publishEvent(Object)} is sent to the other
 * instances, within a transaction when it has been committed. There it reaches each {@code @EventListener} once, and is
 * not sent again. A {@code @TransactionalEventListener} receives it only with {@code fallbackExecution}, since there is
 * no transaction on the other instances. Events that an instance has missed reach listeners of
 * {@code Event.Missed<OrderPlaced>}.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
public @interface ClusterEvent {}
