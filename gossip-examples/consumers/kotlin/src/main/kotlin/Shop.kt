package consumer

import com.fasterxml.jackson.annotation.JsonProperty
import io.fluxgossip.Codec

import io.fluxgossip.GossipNode
import io.fluxgossip.Seeds
import io.fluxgossip.TopicSpec
import io.fluxgossip.rsocket.RSocketGossip
import java.time.Duration
import reactor.core.publisher.Mono

data class Flag(val name: String = "", val isActive: Boolean = false, val percent: Int = 100)

data class Mutable(var name: String = "", var isActive: Boolean = false)

data class Order(val id: Long, val flags: List<Flag>, val note: String?)

data class Limit(@param:JsonProperty("max_rate") val maxRate: Int = 0, internal val level: Int = 0)

@JvmInline
value class UserId(val text: String)

data class Session(val user: UserId, val retries: UInt = 0u)

data class Team(val members: List<UserId>, val quota: UInt)

/** Fails unless values that only Kotlin's module can write survive, and keys have the bytes of stored ones. */
fun checkFormats(node: GossipNode) {
    val team = Team(listOf(UserId("ann")), UInt.MAX_VALUE)
    val teams = node.topic(TopicSpec.of("teams", Codec.utf8(), Codec.json(Team::class.java)))
    teams.put("k", team).block()
    check(teams.get("k") == team) { "$team is read as ${teams.get("k")}" }

    val limits = Codec.json(Limit::class.java)
    val topic = node.topic(TopicSpec.of("formats", limits, limits))
    topic.put(Limit(5), Limit(5)).block()
    val entry = checkNotNull(topic.entry(Limit(5)))
    check("\"maxRate\":5" in entry.key().toUtf8() && "\"max_rate\":5" in entry.value()!!.toUtf8()) { "$entry" }
}

/** Fails unless an object is found as a key and read back as a value, directly and through a view. */
fun <T : Any> checkRoundTrip(node: GossipNode, value: T) {
    val codec = Codec.json(value.javaClass)
    val topic = node.topic(TopicSpec.of(value.javaClass.simpleName, codec, codec))
    topic.put(value, value).block()
    check(topic.get(value) == value) { "$value is read as ${topic.get(value)}" }
    check(topic.view().states().blockFirst(Duration.ofSeconds(30)) == mapOf(value to value))
}

/**
 * Writes that it is open, and waits for another shop. Arguments: own name, own port, the other's name, the other's
 * port.
 */
object Shop {
    @JvmStatic
    fun main(args: Array<String>) {
        val node = RSocketGossip.cluster("shop")
            .name(args[0])
            .bind("127.0.0.1", args[1].toInt())
            .seeds(Seeds.fixed("127.0.0.1:" + args[3]))
            .startNow(Duration.ofSeconds(10))
        val shops = node.topic(TopicSpec.of("shops", Codec.utf8(), Codec.utf8()))
        shops.put(args[0], "open").block()
        val other = shops.value(args[2]).flatMap { Mono.justOrEmpty(it) }
        listOf(Flag("dark", true, 5), Mutable("dark", true), Order(1, listOf(Flag("x")), null))
            .plus(listOf(Limit(50, 2), UserId("ann"), Session(UserId("ann"), 3u)))
            .forEach { checkRoundTrip(node, it) }
        checkFormats(node)
        checkCoroutines(node)
        println("${args[2]} is ${other.blockFirst(Duration.ofSeconds(30))}")
        node.leave().block()
    }
}
