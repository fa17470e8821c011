package io.fluxgossip.protocol.context;

/** A {@link Timer} that runs at most once at a time. The code that handles the timer must call {@link #onFired}. */
public final class Alarm {

    private final CoreContext context;
    private final Timer timer;
    private boolean isArmed;

    public Alarm(CoreContext context, Timer timer) {
        this.context = context;
        this.timer = timer;
    }

    /** Starts the timer, unless it is running. A running timer keeps its delay. */
    public void arm(long delayMillis) {
        if (!isArmed) {
            isArmed = true;
            context.arm(timer, delayMillis);
        }
    }

    /** Starts the timer with a random delay between half and one and a half times the mean, unless it is running. */
    public void armWithJitter(long meanMillis) {
        if (!isArmed) {
            arm(meanMillis / 2 + context.random().nextLong(meanMillis));
        }
    }

    public boolean isArmed() {
        return isArmed;
    }

    public void onFired() {
        isArmed = false;
    }
}
