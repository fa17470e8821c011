package io.fluxgossip.protocol.exchange;

/**
 * Decides whether a round with one peer sends a summary, which is one hash over several topics, or a request for each
 * topic. A summary that differs costs an additional round trip. So after summaries that differ, 1, 3, 7 and then 15
 * rounds go without one, until a round finds all topics equal.
 */
final class SummaryBackoff {

    private static final int MAX_PAUSE_ROUNDS = 15;

    /** The interval of the round whose summary awaits its answer; 0 if there is none. */
    private long summarizedIntervalMillis;

    /** Whether a round with a request for each topic awaits its answer. */
    private boolean isPerTopicRound;

    private int pauseRounds;
    private int roundsSinceSummary;

    /** Counts a round, and returns whether it may send a summary. */
    boolean nextRoundMaySummarize() {
        return roundsSinceSummary++ >= pauseRounds;
    }

    void beginSummaryRound(long intervalMillis) {
        summarizedIntervalMillis = intervalMillis;
    }

    long summaryIntervalMillis() {
        return summarizedIntervalMillis;
    }

    void beginPerTopicRound() {
        isPerTopicRound = true;
    }

    /** Ends a round that got no answer, without changing the pause. */
    void abandonRound() {
        summarizedIntervalMillis = 0;
        isPerTopicRound = false;
    }

    /** Records an answer. Has no effect unless it belongs to a round with a request for each topic. */
    void endPerTopicRound(boolean areAllEqual) {
        if (isPerTopicRound && areAllEqual) {
            pauseRounds = 0;
        }
        isPerTopicRound = false;
    }

    /** Records an answer. Returns the interval of the round if it had sent a summary, and 0 otherwise. */
    long endSummaryRound(boolean differs) {
        long intervalMillis = summarizedIntervalMillis;
        if (intervalMillis != 0) {
            summarizedIntervalMillis = 0;
            roundsSinceSummary = 0;
            pauseRounds = differs ? Math.min(MAX_PAUSE_ROUNDS, 2 * pauseRounds + 1) : 0;
        }
        return intervalMillis;
    }
}
