package io.fluxgossip.protocol.confirmation;

import io.fluxgossip.model.Digest;
import io.fluxgossip.model.NodeId;
import io.fluxgossip.model.Receipt;
import io.fluxgossip.protocol.context.InquiryDirection;
import io.fluxgossip.protocol.message.Message.ReceiptAnswer;
import io.fluxgossip.protocol.message.Message.ReceiptRequest;
import io.fluxgossip.protocol.topic.OpenTopic;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Shows only that the target has reached the watermarks of the source. It is used for event topics. */
abstract class WatermarkProof extends StateProof {

    /** The watermarks of the source that the target is not known to have reached, by origin. */
    final NavigableMap<NodeId, Long> missing = new TreeMap<>();

    private WatermarkProof(NodeId self, OpenTopic topic) {
        super(self, topic);
    }

    static WatermarkProof of(NodeId self, OpenTopic topic, InquiryDirection direction) {
        return direction == InquiryDirection.MEMBER_HOLDS_OURS ? new AtMember(self, topic) : new Here(self, topic);
    }

    @Override
    void discardEvidence() {
        missing.clear();
    }

    @Override
    final void onEvidence(ReceiptRequest request, ReceiptAnswer answer) {
        if (answer.receipt() == Receipt.HELD) {
            missing.remove(request.origin(), request.upTo());
        }
    }

    /** Lowers the missing watermarks of origins that the source has removed from its digest meanwhile. */
    final void limitTo(Digest ofSource) {
        missing.replaceAll((origin, watermark) -> Math.min(watermark, ofSource.watermark(origin)));
    }

    /** Asks the member about one watermark after the other, of those that have advanced since the last proof. */
    private static final class AtMember extends WatermarkProof {

        private Digest digestAtBegin = Digest.EMPTY;

        AtMember(NodeId self, OpenTopic topic) {
            super(self, topic);
        }

        @Override
        void onBegin() {
            Digest current = replica.heldWrites().requiredWatermarks();
            missing.putAll(current.where((origin, watermark) -> watermark > digestAtBegin.watermark(origin))
                    .watermarks());
            digestAtBegin = current;
        }

        @Override
        void discardEvidence() {
            super.discardEvidence();
            digestAtBegin = Digest.EMPTY;
        }

        @Override
        boolean isComplete() {
            return hasAnswer() && missing.isEmpty();
        }

        @Override
        ReceiptRequest createRequest(long number, int maxBytes, boolean isRetry) {
            if (isRetry) {
                limitTo(replica.heldWrites().requiredWatermarks());
            }
            Map.Entry<NodeId, Long> first = missing.firstEntry();
            return first == null
                    ? listRequest(number, List.of())
                    : new ReceiptRequest(number, topic.name(), first.getKey(), first.getValue());
        }
    }

    /** Waits until this node has reached the first digest that the member sends during the proof. */
    private static final class Here extends WatermarkProof {

        private boolean hasDigest;

        Here(NodeId self, OpenTopic topic) {
            super(self, topic);
        }

        @Override
        void onBegin() {
            hasDigest = false;
        }

        @Override
        boolean isComplete() {
            return hasAnswer() && hasDigest && missing.isEmpty();
        }

        @Override
        ReceiptRequest createRequest(long number, int maxBytes, boolean isRetry) {
            return listRequest(number, List.of());
        }

        @Override
        boolean needsDigest() {
            return hasAnswer();
        }

        @Override
        void applyDigest(Digest theirs) {
            if (!hasDigest) {
                missing.putAll(theirs.watermarks());
                hasDigest = true;
            }
            limitTo(theirs);
        }

        @Override
        boolean isAwaitingArrivals() {
            return !missing.isEmpty();
        }

        @Override
        void removeArrived() {
            missing.entrySet().removeIf(wanted -> replica.watermark(wanted.getKey()) >= wanted.getValue());
        }
    }
}
