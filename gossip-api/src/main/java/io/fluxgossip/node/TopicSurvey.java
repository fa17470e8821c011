package io.fluxgossip.node;

import io.fluxgossip.GossipNode;
import io.fluxgossip.Member;
import io.fluxgossip.MemberTopics;
import io.fluxgossip.MemberTopics.Status;
import io.fluxgossip.model.TopicInfo;
import io.fluxgossip.node.connection.Connections;
import io.fluxgossip.node.join.Joining;
import io.fluxgossip.node.loop.DroppedErrors;
import io.fluxgossip.node.loop.Loop;
import io.fluxgossip.node.member.Members;
import io.fluxgossip.protocol.context.Baselines;
import io.fluxgossip.protocol.message.Message;
import io.fluxgossip.protocol.message.PiggybackedUpdates;
import io.fluxgossip.protocol.message.Summary;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Asks all members for their topics; see {@link GossipNode#topicsOfMembers}. */
final class TopicSurvey {

    private static final int CONCURRENT_MEMBERS = 16;
    private static final int MAX_TOPICS = 100_000;
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

    /** Pause before a request is repeated. Its connection is closed if both nodes have dialled at once. */
    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

    private final Loop loop;
    private final Connections connections;
    private final Members members;
    private final Joining joining;

    TopicSurvey(Loop loop, Connections connections, Members members, Joining joining) {
        this.loop = loop;
        this.connections = connections;
        this.members = members;
        this.joining = joining;
    }

    /** Waits until all members are known, or for a short time after joining if some cannot be reached. */
    Flux<MemberTopics> run() {
        return joining.whenJoined()
                .then(joining.whenAllMembersKnown().timeout(ANSWER_TIMEOUT, Mono.empty(), loop.timers()))
                .thenMany(Flux.defer(() -> Flux.fromIterable(members.present())))
                .flatMapSequential(this::ask, CONCURRENT_MEMBERS)
                .publishOn(loop.delivery());
    }

    private Mono<MemberTopics> ask(Member member) {
        return listAfter(member, "")
                .expand(list -> list.isEmpty()
                        ? Mono.empty()
                        : listAfter(member, list.get(list.size() - 1).name()))
                .concatMapIterable(list -> list)
                .take(MAX_TOPICS)
                .collectList()
                .map(topics -> new MemberTopics(member, Status.REPORTED, topics))
                .onErrorResume(failure -> Mono.just(new MemberTopics(
                        member,
                        failure instanceof UnsupportedOperationException ? Status.EARLIER_VERSION : Status.NO_ANSWER,
                        List.of())));
    }

    private Mono<List<TopicInfo>> listAfter(Member member, String name) {
        Message.Exchange request = new Message.Exchange(List.of(), Summary.NONE, PiggybackedUpdates.NONE, name);
        return connections
                .connectionTo(member)
                .flatMap(connection -> connection.exchange(request))
                .single()
                .retryWhen(Retry.fixedDelay(2, RETRY_PAUSE).scheduler(loop.timers()))
                .timeout(ANSWER_TIMEOUT, loop.timers())
                .contextWrite(DroppedErrors.logAtDebugLevel())
                .flatMap(answer -> Baselines.cannotListTopics(answer)
                        ? Mono.error(new UnsupportedOperationException())
                        : Mono.just(Objects.requireNonNull(answer.topics()).topics()));
    }
}
