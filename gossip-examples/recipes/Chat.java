// src/main/java/shop/Chat.java
package shop;

import io.fluxgossip.*;
import io.netty.handler.timeout.WriteTimeoutHandler;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.boot.reactor.netty.NettyServerCustomizer;
import org.springframework.context.annotation.*;
import org.springframework.scheduling.annotation.*;
import org.springframework.stereotype.Component;
import org.springframework.web.reactive.handler.SimpleUrlHandlerMapping;
import org.springframework.web.reactive.socket.*;
import reactor.core.publisher.*;
import tools.jackson.databind.json.JsonMapper;

record Message(String id, String room, String user, String text, long micros) {}

record Seat(String room, String user) {}

@Configuration
@EnableScheduling
class ChatSetup {

    @Bean
    TopicSpec<String, Message> messages() {
        return TopicSpec.of("messages", Codec.utf8(), Codec.json(Message.class)).expiring(Duration.ofDays(30));
    }

    @Bean
    TopicSpec<String, Seat> seats() {
        return TopicSpec.of("seats", Codec.utf8(), Codec.json(Seat.class));
    }

    @Bean
    SimpleUrlHandlerMapping chatRoute(Chat chat) {
        return new SimpleUrlHandlerMapping(Map.of("/chat/{room:[\\w-]{1,40}}/{user:[\\w-]{1,40}}", chat), -1);
    }

    /** Closes any connection of the web server on which a write has waited for 10 s. */
    @Bean
    NettyServerCustomizer writeTimeout() {
        return server -> server.doOnChannelInit((observer, channel, address) -> channel.pipeline().addFirst(new WriteTimeoutHandler(10)));
    }
}

@Component
class Chat implements WebSocketHandler {

    static final int HISTORY = 50;
    static final int MAX_CHARS = 2_000;
    static final int MAX_WAITING_BATCHES = 1_000;
    static final Duration PING = Duration.ofSeconds(15);
    static final Duration GRACE = Duration.ofSeconds(10);
    static final Duration MIN_LIFETIME = Duration.ofMinutes(2);
    static final Comparator<Message> ORDER = Comparator.comparingLong(Message::micros).thenComparing(Message::id);

    private final String instance;
    private final Topic<String, Message> messages;
    private final Topic<String, Seat> seats;
    private final ViewIndex<String, String, Message> messagesByRoom;
    private final ViewIndex<String, String, Seat> seatsByRoom;
    private final AtomicLong lastMicros = new AtomicLong();

    Chat(GossipNode node, Topic<String, Message> messages, Topic<String, Seat> seats) {
        this.instance = node.id() + "/";
        this.messages = messages;
        this.seats = seats;
        this.messagesByRoom = messages.view().indexBy((id, message) -> message.room());
        this.seatsByRoom = seats.view().indexBy((id, seat) -> seat.room());
    }

    @Override
    public Mono<Void> handle(WebSocketSession session) {
        String[] path = session.getHandshakeInfo().getUri().getRawPath().replaceAll(";[^/]*", "").split("/");
        Seat seat = new Seat(path[path.length - 2], path[path.length - 1]);
        return receive(session, seat).or(seats.track(instance + nextMicros(), seat, GRACE, send(session, seat.room())).then());
    }

    private Mono<Void> receive(WebSocketSession session, Seat seat) {
        return session.receive()
                .timeout(PING.multipliedBy(3), Mono.empty()) // A browser answers each ping.
                .filter(frame -> frame.getType() == WebSocketMessage.Type.TEXT)
                .map(WebSocketMessage::getPayloadAsText)
                .flatMap(text -> text.length() > MAX_CHARS ? session.close(CloseStatus.TOO_BIG_TO_PROCESS) : store(seat, text))
                .then();
    }

    private Mono<Void> send(WebSocketSession session, String room) {
        Flux<WebSocketMessage> texts = Flux.merge(1, messagesOf(room), onlineIn(room))
                .map(JsonMapper.shared()::writeValueAsString)
                .map(session::textMessage);
        Flux<WebSocketMessage> pings = Flux.interval(PING)
                .onBackpressureDrop()
                .map(tick -> session.pingMessage(buffers -> buffers.wrap(new byte[0])));
        return session.send(Flux.merge(1, texts, pings));
    }

    private Mono<Void> store(Seat from, String text) {
        long micros = nextMicros();
        Message message = new Message(instance + micros, from.room(), from.user(), text, micros);
        return messages.put(message.id(), message).then();
    }

    /** The first diff has all rows of the room, and each later one has the new rows. */
    private Flux<Message> messagesOf(String room) {
        return messagesByRoom.get(room).diffs(Duration.ZERO)
                .map(diff -> diff.put().values().stream()
                        .sorted(ORDER)
                        .skip(diff.reset() ? Math.max(0, diff.put().size() - HISTORY) : 0)
                        .toList())
                .filter(batch -> !batch.isEmpty())
                .onBackpressureBuffer(MAX_WAITING_BATCHES)
                .concatMapIterable(batch -> batch, 1);
    }

    private Flux<?> onlineIn(String room) {
        return seatsByRoom.get(room).countBy((id, seat) -> seat.user()).states()
                .map(counts -> Map.of("online", new TreeSet<>(counts.keySet())));
    }

    /** Removes old messages beyond the history of each room. It does no harm that every instance runs this. */
    @Scheduled(fixedDelay = 60_000)
    Mono<Void> trim() {
        return messages.view().groupBy((id, message) -> message.room()).states().next()
                .flatMapIterable(Map::values)
                .concatMapIterable(room -> room.values().stream().sorted(ORDER.reversed()).skip(HISTORY).toList())
                .filter(message -> System.currentTimeMillis() - message.micros() / 1_000 > MIN_LIFETIME.toMillis())
                .concatMap(message -> messages.remove(message.id()))
                .then();
    }

    /** Returns the time, but never the same one twice. */
    private long nextMicros() {
        return lastMicros.updateAndGet(last -> Math.max(last + 1, System.currentTimeMillis() * 1_000));
    }
}
