package consumer

import io.fluxgossip.Codec
import io.fluxgossip.GossipNode
import io.fluxgossip.Topic
import io.fluxgossip.TopicSpec
import kotlinx.coroutines.delay
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.conflate
import kotlinx.coroutines.flow.count
import kotlinx.coroutines.flow.map
import kotlinx.coroutines.flow.onEach
import kotlinx.coroutines.flow.takeWhile
import kotlinx.coroutines.reactive.asFlow
import kotlinx.coroutines.reactor.awaitSingle
import kotlinx.coroutines.reactor.awaitSingleOrNull
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withTimeout

private const val LAST_PRICE = 40

/** Fails unless the functions below work as docs/production.md says. Each node has keys of its own. */
fun checkCoroutines(node: GossipNode) = runBlocking {
    withTimeout(60_000) {
        val key = node.id().name()
        val owners = node.topic(TopicSpec.of("owners", Codec.utf8(), Codec.utf8()))
        check(claim(owners, key, "first") == "first" && claim(owners, key, "second") == "first")
        val failure = runCatching { owners.putIfAbsent("$key again", "first").awaitSingle() }.exceptionOrNull()
        check(failure is NoSuchElementException && owners.get("$key again") == "first") { "$failure" }

        // The collector is busy with its first element while all prices are written.
        val prices = node.topic(TopicSpec.of("prices", Codec.utf8(), Codec.json(Int::class.javaObjectType)))
        val outdated = priceOf(prices, key).takeWhile { it != LAST_PRICE }.onEach {
            if (it == null) {
                for (price in 1..LAST_PRICE) {
                    prices.put(key, price).awaitSingle()
                    delay(5)
                }
            }
            delay(200)
        }.count()
        check(outdated < LAST_PRICE / 4) { "the collector has seen $outdated outdated prices" }
    }
}

suspend fun claim(owners: Topic<String, String>, key: String, name: String): String =
    owners.putIfAbsent(key, name).awaitSingleOrNull() ?: name

fun priceOf(prices: Topic<String, Int>, item: String): Flow<Int?> =
    prices.view().value(item).asFlow().conflate().map { it.orElse(null) }
