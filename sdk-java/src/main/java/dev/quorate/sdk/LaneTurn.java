package dev.quorate.sdk;

/** A call's place in the lane of its key. It runs on the client's loop when the writes before it have ended. */
record LaneTurn(Call<?> call, WriteLanes.Lane lane) implements Runnable {
    @Override
    public void run() {
        if (call.stage != Call.Stage.LANE) {
            call.engine.leave(lane); // it ended while its turn was on its way
            return;
        }
        // It waits no longer: if it fails at once, it has to leave the lane.
        call.stage = Call.Stage.NEW;
        WriteGroup<?> group = lane.nextCall() == null ? null : call.gather(lane);
        if (group == null) {
            call.proceed();
        } else {
            group.sendNext();
        }
    }
}
