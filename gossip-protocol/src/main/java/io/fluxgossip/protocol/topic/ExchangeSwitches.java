package io.fluxgossip.protocol.topic;

import io.fluxgossip.model.Exchanges;
import io.fluxgossip.model.TopicConfig;
import io.fluxgossip.model.internal.NodeConfig;

/**
 * The switches by which experiments turn parts of the repair off. In production all are on.
 *
 * @param mayPull whether the node that starts an exchange fetches what it lacks; see {@link Exchanges}
 * @param mayPush whether the node that starts an exchange sends what its peer lacks
 * @param requestsMissing whether writes that are known to be missing are requested between the regular exchanges; see
 *     {@link NodeConfig#pulls}
 */
public record ExchangeSwitches(boolean mayPull, boolean mayPush, boolean requestsMissing) {

    static ExchangeSwitches of(TopicConfig topic, NodeConfig node) {
        return new ExchangeSwitches(
                topic.exchanges() != Exchanges.PUSH, topic.exchanges() != Exchanges.PULL, node.pulls());
    }

    /** Returns whether an exchange transfers the differences in both directions. */
    public boolean isTwoWay() {
        return mayPull && mayPush;
    }

    /** Returns whether a peer with the same switches fetches the entries that it is only offered. */
    public boolean fetchesOffers() {
        return mayPull && requestsMissing;
    }
}
