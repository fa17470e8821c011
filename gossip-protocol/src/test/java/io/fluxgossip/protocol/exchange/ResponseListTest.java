package io.fluxgossip.protocol.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.model.Digest;
import io.fluxgossip.protocol.message.AgreementView;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.WireSize;
import org.junit.jupiter.api.Test;

/** An answer has a size limit. Responses that do not fit are fetched separately. */
class ResponseListTest {

    private static DigestResponse forgot(String topic) {
        return new DigestResponse.Forgot(topic);
    }

    private static DigestResponse more(String topic) {
        return new DigestResponse.Lacking(topic, Delta.EMPTY, true, Digest.EMPTY);
    }

    @Test
    void responseOverTheLimitIsReplacedByAMoreMarker() {
        ResponseList responses = new ResponseList(3 * WireSize.response(forgot("a")));
        for (String topic : new String[] {"a", "b", "c", "d"}) {
            responses.add(forgot(topic));
        }
        assertThat(responses.drain()).containsExactly(forgot("a"), forgot("b"), forgot("c"), more("d"));
        assertThat(responses.drain()).isEmpty();
    }

    @Test
    void firstResponseAlwaysFitsAndEqualResponseOverTheLimitIsDropped() {
        ResponseList responses = new ResponseList(0);
        responses.add(forgot("a"));
        responses.add(new DigestResponse.Equal("b", 1, AgreementView.NONE));
        assertThat(responses.drain()).containsExactly(forgot("a"));
    }
}
