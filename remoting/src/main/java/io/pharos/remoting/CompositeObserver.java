package io.pharos.remoting;

/** Forwards each event to two observers, in order. */
record CompositeObserver(RemotingObserver first, RemotingObserver second) implements RemotingObserver {
    @Override
    public void answered(int code, int result, boolean oneWay, long nanos) {
        first.answered(code, result, oneWay, nanos);
        second.answered(code, result, oneWay, nanos);
    }

    @Override
    public void connected() {
        first.connected();
        second.connected();
    }

    @Override
    public void disconnected(CloseCause cause) {
        first.disconnected(cause);
        second.disconnected(cause);
    }

    @Override
    public void refused(Refusal refusal) {
        first.refused(refusal);
        second.refused(refusal);
    }

    @Override
    public void malformed() {
        first.malformed();
        second.malformed();
    }

    @Override
    public void requestLimited() {
        first.requestLimited();
        second.requestLimited();
    }

    @Override
    public void readingHeldUp() {
        first.readingHeldUp();
        second.readingHeldUp();
    }
}
