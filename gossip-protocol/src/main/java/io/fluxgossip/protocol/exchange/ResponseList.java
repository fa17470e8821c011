package io.fluxgossip.protocol.exchange;

import io.fluxgossip.model.Digest;
import io.fluxgossip.protocol.context.SmallList;
import io.fluxgossip.protocol.message.Delta;
import io.fluxgossip.protocol.message.DigestResponse;
import io.fluxgossip.protocol.message.WireSize;
import java.util.List;

/**
 * The responses of one answer, which has a maximum size. If a topic does not fit, its response says that there is more,
 * and the peer repeats its request, or requests a stream.
 */
final class ResponseList {

    private final SmallList<DigestResponse> responses = new SmallList<>();
    private int room;
    private boolean isEmpty = true;

    /** @param room the maximum size in bytes; the first response is accepted even if it is larger */
    ResponseList(int room) {
        this.room = room;
    }

    void add(DigestResponse response) {
        int size = WireSize.response(response);
        if (isEmpty || size <= room) {
            responses.add(response);
            room -= size;
            isEmpty = false;
        } else if (!(response instanceof DigestResponse.Equal)) {
            responses.add(new DigestResponse.Lacking(response.topic(), Delta.EMPTY, true, Digest.EMPTY));
        }
    }

    List<DigestResponse> drain() {
        return responses.drain();
    }
}
